// SPDX-License-Identifier: GPL-3.0-or-later
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;

/** The JDBC client of drivers.py. Arguments: the URL, the number of rounds, and a statement for each of two connections. */
public class Client {
    static String ask(Connection connection, String sql, int value) throws Exception {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setInt(1, value);
            try (ResultSet rows = statement.executeQuery()) {
                rows.next();
                String answer = rows.getString(1);
                connection.commit();
                return answer;
            }
        }
    }

    static Connection connect(String url) throws Exception {
        Connection connection = DriverManager.getConnection(url, System.getenv("PGUSER"), System.getenv("PGPASSWORD"));
        connection.setAutoCommit(false);
        return connection;
    }

    public static void main(String[] arguments) throws Exception {
        try (Connection first = connect(arguments[0]); Connection second = connect(arguments[0])) {
            for (int value = 0; value < Integer.parseInt(arguments[1]); value++) {
                System.out.println(ask(first, arguments[2], value));
                System.out.println(ask(second, arguments[3], value));
            }
        }
    }
}
