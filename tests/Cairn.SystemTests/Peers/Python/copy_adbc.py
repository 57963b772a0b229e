"""Prints what ADBC's PostgreSQL driver reads from the server at a URL. copy_clients.py compares the output."""

import sys
from datetime import date, datetime

import pyarrow as pa
from adbc_driver_postgresql import dbapi

FRAME = pa.table(
    {
        "n": pa.array([1, 2], pa.int32()),
        "small": pa.array([-7, None], pa.int16()),
        "big": pa.array([2**62, None]),
        "single": pa.array([0.5, None], pa.float32()),
        "price": [19.99, None],
        "flag": [True, None],
        "Some Text": ["é\t\n", None],
        "bytes": [b"\x00\xff", None],
        "day": [date(2024, 2, 29), None],
        "moment": pa.array([datetime(2024, 2, 29, 1, 2, 3, 456789), None], pa.timestamp("us")),
        "instant": pa.array([datetime(2024, 2, 29, 1, 2, 3), None], pa.timestamp("us", "UTC")),
    }
)

with dbapi.connect(sys.argv[1]) as db, db.cursor() as cursor:
    cursor.execute("SELECT * FROM source ORDER BY n")
    table = cursor.fetch_arrow_table()
    print(table.schema.types, *table.to_pylist(), sep="\n")
    for mode in ("create", "append", "replace", "create_append"):
        print(mode, cursor.adbc_ingest("ingested", FRAME, mode=mode))
        db.commit()
        cursor.execute("SELECT * FROM ingested ORDER BY n")
        print(*cursor.fetch_arrow_table().to_pylist(), sep="\n")
    print(db.adbc_get_table_schema("source").names)
    for catalog in db.adbc_get_objects(depth="all", table_name_filter="source").read_all().to_pylist():
        for schema in catalog["catalog_db_schemas"] or []:
            for found in schema["db_schema_tables"]:
                print(found["table_name"], found["table_type"], [column["column_name"] for column in found["table_columns"]])
