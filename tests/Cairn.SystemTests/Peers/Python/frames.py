"""pandas and Polars write frames with the usual types and awkward column names, and read them back equal.

SQLAlchemy's ORM uses a table with a generated key, and PyIceberg reads and extends a table that pandas has written.
With a URL as its argument, the script checks that server instead, such as a real PostgreSQL.
"""

import os
import sys
import tempfile
import uuid
from datetime import UTC, date, datetime, time
from decimal import Decimal
from pathlib import Path

import pandas as pd
import polars as pl
import polars.testing
import pyarrow as pa
import sqlalchemy as sa
from pyiceberg.catalog import load_catalog
from servers import REGION, ROOT_PASSWORD, ROOT_USER, Workspace
from sql_servers import Node, start_node
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

COMMON = {
    "n": [0, 1, 2],
    "id": ["same", None, "same"],
    "timestamp": [1.5, None, -2.25],
    "Order Date": [date(2024, 2, 29), None, date(1, 1, 1)],
    "e-mail": ["a@example.com", "", None],
    'say "hi"': ["it's", 'a "b" \\ c', "line\nbreak"],
    "price.net (€)": [0.1 + 0.2, 1e-300, -1.7976931348623157e308],
    "Größe": [2**63 - 1, -(2**63), 0],
    "select": [True, False, True],
    "Local": [datetime(2024, 1, 2, 3, 4, 5, 123456), None, datetime(1969, 12, 31, 23, 59, 59, 999999)],
    "UTC": [datetime(2024, 3, 31, 1, 30, 0, 1, tzinfo=UTC), None, datetime(1970, 1, 1, tzinfo=UTC)],
    "Time of day": [time(23, 59, 59, 999999), None, time(0, 0)],
}
NARROW = {"small": [-32768, 0, 32767], "medium": [-(2**31), 0, 2**31 - 1], "single": [0.5, -1.25, 1024.0]}

# pandas does not infer these types from the values.
DECLARED = {
    "exact": (sa.Numeric(20, 4), [Decimal("1234567890123456.7891"), None, Decimal("-0.0001")]),
    "free": (sa.Numeric(), [Decimal("19.99"), None, Decimal("12345678901234567890")]),
    "bytes": (sa.LargeBinary(), [b"\x00\xff\\x41", None, b""]),
    "uuid": (sa.Uuid(), [uuid.UUID(int=1), None, uuid.UUID(int=2**128 - 1)]),
    "json": (sa.JSON(), [{"a": [1, "b"]}, None, ["c"]]),
    "jsonb": (JSONB(), [{"a": {"b": None}}, None, [1.5]]),
    "short": (sa.String(3), ["äöü", None, ""]),
    "numbers": (sa.ARRAY(sa.Integer()), [[1, None], None, []]),
    "words": (sa.ARRAY(sa.Text()), [["a,b", '"', "NULL"], None, []]),
}


class Base(DeclarativeBase):
    pass


class Person(Base):
    __tablename__ = "people"
    number: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column("Full Name", sa.String(40))


def check_pandas(engine: sa.Engine) -> None:
    frame = pd.DataFrame(COMMON | NARROW).astype({"small": "int16", "medium": "int32", "single": "float32"})
    frame[["n"]].to_sql("frame", engine, if_exists="replace")
    frame.to_sql("frame", engine, if_exists="replace", index=False)
    later = frame.assign(n=frame["n"] + 3)
    later.to_sql("frame", engine, if_exists="append", index=False, method="multi")

    # With PostgreSQL too, the driver returns every number in 64 bits.
    expected = pd.concat([frame, later], ignore_index=True).astype({"small": "int64", "medium": "int64", "single": "float64"})
    pd.testing.assert_frame_equal(pd.read_sql("SELECT * FROM frame ORDER BY n", engine), expected, check_exact=True)
    whole = pd.read_sql_table("frame", engine, columns=[name for name in frame if name != "Order Date"])
    pd.testing.assert_frame_equal(whole.sort_values("n", ignore_index=True), expected[whole.columns], check_exact=True)


def check_declared_types(engine: sa.Engine) -> None:
    frame = pd.DataFrame({name: values for name, (_, values) in DECLARED.items()})
    frame.to_sql("declared", engine, if_exists="replace", dtype={name: kind for name, (kind, _) in DECLARED.items()})
    read = pd.read_sql('SELECT * FROM declared ORDER BY "index"', engine, index_col="index", coerce_float=False)
    read["bytes"] = read["bytes"].map(bytes, na_action="ignore")
    assert read.to_dict("list") == frame.to_dict("list"), read.to_dict("list")


def read_polars(query: str, engine: sa.Engine) -> pl.DataFrame:
    with engine.connect() as connection:
        return pl.read_database(query, connection.connection.driver_connection)


def check_polars(engine: sa.Engine) -> None:
    frame = pl.DataFrame(COMMON | NARROW, schema_overrides={"small": pl.Int16, "medium": pl.Int32, "single": pl.Float32})
    later = frame.with_columns(pl.col("n") + 3)
    with engine.begin() as connection:
        frame.write_database("polar", connection, if_table_exists="replace")
    later.write_database("polar", engine, if_table_exists="append")
    expected = pl.concat([frame, later]).cast({"small": pl.Int64, "medium": pl.Int64, "single": pl.Float64})
    polars.testing.assert_frame_equal(read_polars("SELECT * FROM polar ORDER BY n", engine), expected, check_exact=True)


def check_orm(engine: sa.Engine) -> None:
    Base.metadata.drop_all(engine)
    Base.metadata.create_all(engine)
    with Session(engine) as session:
        people = [Person(name="Ada"), Person(name="Bo")]
        session.add_all(people)
        session.commit()
        session.add(Person(name="Cy"))
        session.commit()
        assert [(person.number, person.name) for person in people] == [(1, "Ada"), (2, "Bo")]
        assert session.scalars(sa.delete(Person).where(Person.name == "Cy").returning(Person.number)).all() == [3]
        session.commit()
    assert sa.inspect(engine).get_pk_constraint("people")["constrained_columns"] == ["number"]


def check_iceberg(node: Node, api_key: str, engine: sa.Engine) -> None:
    access = {
        "s3.endpoint": node.s3_url,
        "s3.access-key-id": ROOT_USER,
        "s3.secret-access-key": ROOT_PASSWORD,
        "s3.region": REGION,
    }
    catalog = load_catalog("cairn", type="rest", uri=f"{node.rest_url}/iceberg", token=api_key, **access)
    with engine.begin() as connection:
        connection.execute(sa.text("DELETE FROM frame WHERE n >= 3"))
    table = catalog.load_table("default.frame")
    rows = table.scan().to_arrow().sort_by("n")
    assert rows.to_pydict() == COMMON | NARROW, rows.to_pydict()
    assert catalog.load_table("default.declared").scan().to_arrow()["numbers"].to_pylist() == DECLARED["numbers"][1]

    table.append(rows.set_column(0, "n", pa.array([3, 4, 5])))
    read = read_polars("SELECT * FROM frame WHERE n >= 3 ORDER BY n", engine)
    assert read.to_dict(as_series=False) == COMMON | NARROW | {"n": [3, 4, 5]}, read


def check_drivers(url: str) -> sa.Engine:
    for driver in "psycopg2", "psycopg":
        engine = sa.create_engine(url.replace("postgresql:", f"postgresql+{driver}:"))
        for check in check_pandas, check_declared_types, check_polars, check_orm:
            check(engine)
    return engine


def main() -> None:
    if len(sys.argv) > 1:
        check_drivers(sys.argv[1])
    else:
        os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
        with tempfile.TemporaryDirectory() as folder:
            workspace = Workspace(Path(folder))
            api_key = workspace.cairn("tables", "key").split()[0]
            with start_node(workspace) as node:
                check_iceberg(node, api_key, check_drivers(node.postgres_url))
    print("ok")


if __name__ == "__main__":
    main()
