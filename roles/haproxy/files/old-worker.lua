-- SPDX-License-Identifier: GPL-3.0-or-later
-- After a reload the old worker keeps its sessions, but runs no checks. So it takes their results from the new worker,
-- and closes the sessions of each node that is down there, or is no longer configured.
local socket_path = os.getenv("PGHA_ADMIN_SOCKET")
local DOWN = "0"

-- Returns the servers that are not down, as "backend/server"; nil without a complete answer.
local function usable_servers()
    local socket = core.tcp()
    socket:settimeout(1)
    local answer = socket:connect("unix@" .. socket_path) and socket:send("show servers state\n") and socket:receive("*a")
    socket:close()
    if not answer or not answer:match("^1\n# .*\n\n$") then
        return nil
    end
    local usable = {}
    for backend, server, state in answer:gmatch("\n%d+ (%S+) %d+ (%S+) %S+ (%d+) ") do
        usable[backend .. "/" .. server] = state ~= DOWN
    end
    return usable
end

core.register_task(function()
    while true do
        core.msleep(250)
        local usable = tonumber(core.get_info().Stopping) == 1 and usable_servers()
        for _, backend in ipairs(usable and {"primary", "standbys"} or {}) do
            for name, server in pairs(core.backends[backend].servers) do
                if not usable[backend .. "/" .. name] then
                    server:shut_sess()
                end
            end
        end
    end
end)
