import java.math.BigDecimal;
import java.sql.*;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/** Uses the JDBC driver on the tables of PostgresClientTests. The PG* variables name the server. */
public class PostgresSession {
    private static final String NAMES = "b, i, l, f, d, n, s, dt, ts, tz, u, bin";
    private static final Timestamp MOMENT = Timestamp.valueOf("2024-02-29 01:02:03.456789");
    private static final Object[] VALUES = {
        true, -1, Long.MAX_VALUE, 0.1f, 0.1 + 0.2, new BigDecimal("12345678901234567890123456789.123456789"), "it's \u00fc",
        Date.valueOf("2024-02-29"), MOMENT, MOMENT, new UUID(-1, 1), new byte[] {0, 92, -1},
    };

    public static void main(String[] arguments) throws SQLException {
        String url = "jdbc:postgresql://" + System.getenv("PGHOST") + ":" + System.getenv("PGPORT") + "/cairn";
        try (Connection connection = DriverManager.getConnection(url, System.getenv("PGUSER"), System.getenv("PGPASSWORD"))) {
            DatabaseMetaData metadata = connection.getMetaData();
            check(read(metadata.getCatalogs(), "TABLE_CAT"), "cairn");
            check(read(metadata.getSchemas(), "TABLE_SCHEM"), "default", "pg_catalog", "sales");
            check(read(metadata.getTables(null, null, "%", new String[] {"TABLE"}), "TABLE_NAME"), "all_types", "orders");
            check(read(metadata.getTables(null, "default", "num%", null), "TABLE_TYPE"), "VIEW");
            check(read(metadata.getColumns(null, null, "all\\_types", "n"), "TYPE_NAME", "COLUMN_SIZE", "DECIMAL_DIGITS"), "numeric", 38, 9);
            check(read(metadata.getPrimaryKeys(null, "sales", "orders"), "COLUMN_NAME"), "id");
            check(read(metadata.getImportedKeys(null, "sales", "orders"), "FK_NAME"));
            check(read(metadata.getIndexInfo(null, "sales", "orders", false, true), "INDEX_NAME", "COLUMN_NAME"), "orders_pkey", "id");
            check(List.of(read(metadata.getTypeInfo(), "TYPE_NAME").contains("uuid"), connection.isValid(60)), true, true);
            check(List.of(connection.getSchema(), connection.getTransactionIsolation()), "default", Connection.TRANSACTION_READ_COMMITTED);

            connection.setAutoCommit(false);
            String insert = "INSERT INTO all_types (" + NAMES + ") VALUES (" + NAMES.replaceAll("\\w+", "?") + ")";
            check(List.of(bind(connection, insert).executeUpdate()), 1);
            connection.commit();

            // After five executions, the driver prepares a named statement and switches to the binary format.
            String select = "SELECT " + NAMES + " FROM all_types WHERE " + NAMES.replace(",", " = ? AND") + " = ?";
            PreparedStatement query = bind(connection, select);
            query.setFetchSize(1);
            for (int round = 0; round < 7; round++) {
                check(read(query.executeQuery(), NAMES.split(", ")), VALUES);
            }
            connection.rollback();
        }
        System.out.println("ok");
    }

    private static PreparedStatement bind(Connection connection, String sql) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int index = 0; index < VALUES.length; index++) {
            statement.setObject(index + 1, VALUES[index]);
        }
        return statement;
    }

    private static List<Object> read(ResultSet rows, String... columns) throws SQLException {
        List<Object> cells = new ArrayList<>();
        while (rows.next()) {
            for (String column : columns) {
                cells.add(rows.getObject(column));
            }
        }
        return cells;
    }

    private static void check(List<?> actual, Object... expected) {
        if (!Arrays.deepEquals(actual.toArray(), expected)) {
            throw new AssertionError(actual + " is not " + Arrays.deepToString(expected));
        }
    }
}
