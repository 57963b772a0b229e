"""Uses psycopg and SQLAlchemy on the tables of PostgresClientTests. The PG* variables name the server."""

import datetime
import decimal
import uuid

import psycopg
import sqlalchemy as sa

moment = datetime.datetime(2024, 2, 29, 1, 2, 3, 456789)
row = {
    "b": True, "i": -1, "l": 2**63 - 1, "f": 0.5, "d": 0.1 + 0.2,
    "n": decimal.Decimal("12345678901234567890123456789.123456789"), "s": "it's ü", "dt": moment.date(), "ts": moment,
    "tz": moment.astimezone(), "u": uuid.UUID(int=2**127 + 1), "bin": b"\x00\\\xff",
}
values = tuple(row.values())


def check(actual, expected):
    assert actual == expected, f"{actual!r} is not {expected!r}"


engine = sa.create_engine("postgresql+psycopg://", pool_pre_ping=True)
inspector = sa.inspect(engine)
check(inspector.get_schema_names(), ["default", "sales"])
check(inspector.get_table_names(), ["all_types"])
check(inspector.get_table_names("sales"), ["orders"])
check(inspector.get_view_names(), ["numbers"])
check((inspector.has_table("all_types"), inspector.has_table("orders")), (True, False))
check(sa.Table("orders", sa.MetaData(), schema="sales", autoload_with=engine).primary_key.columns.keys(), ["id"])
table = sa.Table("all_types", sa.MetaData(), autoload_with=engine)
check([table.c[name].type.python_type for name in row], [type(value) for value in values])
with engine.begin() as connection:
    connection.execute(table.insert(), row)
with engine.connect() as connection:
    check(connection.execute(sa.select(*(table.c[name] for name in row)).filter_by(**row).limit(5)).all(), [values])

with psycopg.connect() as connection:
    for placeholder in "%t", "%b":
        query = f"SELECT {', '.join(row)} FROM all_types WHERE " + " AND ".join(f"{name} = {placeholder}" for name in row)
        check(connection.execute(query, values, binary=placeholder == "%b", prepare=True).fetchall(), [values])
    connection.rollback()
    connection.cursor().executemany("INSERT INTO all_types (i, s) VALUES (%s, %s)", [(1, "a"), (2, None)])
    check(connection.execute("SELECT count(*) FROM all_types WHERE i = ANY(%s)", [[1, 2]]).fetchall(), [(2,)])
    check(connection.execute("SELECT i FROM all_types WHERE s = ANY(%s)", [["a", "b c"]]).fetchall(), [(1,)])
    connection.rollback()
    check(connection.execute("SELECT count(*) FROM all_types WHERE i = ANY(%s)", [[1, 2]]).fetchall(), [(0,)])
print("ok")
