---
minor_changes:
  - status - the new JSON key ``findings`` lists each problem and warning with a stable code, a severity and an action.
