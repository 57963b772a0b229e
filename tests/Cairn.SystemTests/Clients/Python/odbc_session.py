"""Uses psqlODBC through pyodbc. The argument is the connection string."""

import datetime
import decimal
import sys

import pyodbc


def check(actual: object, expected: object) -> None:
    assert actual == expected, f"{actual!r} is not {expected!r}"


connection = pyodbc.connect(sys.argv[1], autocommit=True)
cursor = connection.cursor()
cursor.execute("CREATE SCHEMA sales")
cursor.execute("""
    CREATE TABLE sales.order_lines (price numeric(10, 2), line int, invoice bigint, note varchar(20), weight double precision,
        is_paid boolean, due date, sent timestamp, scan bytea, PRIMARY KEY (invoice, line))""")
cursor.execute("CREATE TABLE events (id int PRIMARY KEY)")
cursor.execute("CREATE VIEW prices AS SELECT price FROM sales.order_lines")

check(
    [(table.table_schem, table.table_name, table.table_type) for table in cursor.tables(schema="%")],
    [("default", "events", "TABLE"), ("default", "prices", "VIEW"), ("sales", "order_lines", "TABLE")],
)
columns = cursor.columns("order_lines", schema="sales").fetchall()
check(
    [column.type_name for column in columns],
    ["numeric", "int4", "int8", "varchar", "float8", "bool", "date", "timestamp", "bytea"],
)
check((columns[0].column_size, columns[0].decimal_digits, columns[3].column_size), (10, 2, 20))
check([(key.column_name, key.key_seq) for key in cursor.primaryKeys("order_lines", schema="sales")], [("invoice", 1), ("line", 2)])
check([key.column_name for key in cursor.primaryKeys("events")], ["id"])
check([index.column_name for index in cursor.statistics("order_lines", schema="sales")], ["invoice", "line"])
check(cursor.foreignKeys(foreignTable="order_lines", foreignSchema="sales").fetchall(), [])

moment = datetime.datetime(2024, 2, 29, 1, 2, 3, 456789)
row = (decimal.Decimal("19.99"), 1, 2**62, "it's ü", 0.1 + 0.2, True, moment.date(), moment, b"\x00\\\xff")
insert = "INSERT INTO sales.order_lines VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)"
cursor.execute(insert, row)
conditions = " AND ".join(f"{column.column_name} = ?" for column in columns)
check([tuple(found) for found in cursor.execute(f"SELECT * FROM sales.order_lines WHERE {conditions}", row)], [row])

connection.autocommit = False
cursor.executemany(insert, [(None, line, 1, None, None, None, None, None, None) for line in range(3)])
connection.commit()
check(cursor.execute("SELECT count(*) FROM sales.order_lines WHERE invoice = ?", 1).fetchval(), 3)
print("ok")
