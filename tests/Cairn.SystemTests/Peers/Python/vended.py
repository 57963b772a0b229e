"""PyIceberg creates, writes and reads tables with the credentials that the catalog vends, and these open no other table."""

import os
import tempfile
from collections.abc import Callable
from pathlib import Path

import pyarrow as pa
from pyiceberg.catalog import Catalog, load_catalog
from pyiceberg.exceptions import ForbiddenError
from pyiceberg.table.update import SetLocationUpdate
from servers import REGION, ROOT_PASSWORD, Workspace, find_port

TABLES = "arn:aws:s3tables:::bucket/cairn-tables/table"


def assert_denied(attempt: Callable[[], object]) -> None:
    try:
        attempt()
    except (ForbiddenError, PermissionError):
        return
    except OSError as failure:
        if "ACCESS_DENIED" in str(failure):
            return
        raise
    raise AssertionError("The attempt was allowed.")


def check(owner: Catalog, reader: Catalog) -> None:
    rows = pa.table({"n": [1, 2, 3]})
    owner.create_namespace("sales")
    orders = owner.create_table("sales.orders", rows.schema)
    assert orders.io.properties["client.region"] == REGION
    orders.append(rows)
    orders.delete("n = 1")
    with owner.create_table_transaction("sales.leads", rows.schema) as staged:
        staged.append(rows)
    leads = owner.load_table("sales.leads")
    assert leads.scan().to_arrow()["n"].to_pylist() == [1, 2, 3]

    assert reader.list_tables("sales") == [("sales", "orders")]
    readable = reader.load_table("sales.orders")
    assert readable.scan().to_arrow()["n"].to_pylist() == [2, 3]
    other_file = next(iter(leads.scan().plan_files())).file.file_path
    assert_denied(lambda: orders.io.new_input(other_file).open())
    assert_denied(lambda: readable.io.new_input(other_file).open())
    assert_denied(lambda: readable.io.new_output(f"{readable.location()}/data/file").create(overwrite=True).close())
    assert_denied(lambda: reader.load_table("sales.leads"))
    assert_denied(lambda: owner.create_namespace("hr"))
    assert_denied(lambda: owner.create_namespace("sales.eu"))

    # Each replacement of a table by Trino sends one such update.
    moves = tuple(SetLocationUpdate(location=f"s3://cairn-tables/tables/orders-{number:032x}") for number in range(200))
    owner.commit_table(orders, (), moves)
    assert reader.load_table("sales.orders").scan().to_arrow()["n"].to_pylist() == [2, 3]


def main() -> None:
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    with tempfile.TemporaryDirectory() as folder:
        workspace, port = Workspace(Path(folder)), find_port()
        url = f"http://127.0.0.1:{port}"
        with workspace.start_cairn(tables_port=port) as store:

            def connect(user: str, action: str, tables: str) -> Catalog:
                workspace.add_user(store, user, [{"Effect": "Allow", "Action": action, "Resource": f"{TABLES}/{tables}"}])
                # Without these two settings, a fault in the catalog would make PyIceberg contact AWS.
                place = {"s3.endpoint": store, "s3.region": REGION}
                return load_catalog(user, type="rest", uri=f"{url}/iceberg", token=f"{user}:{ROOT_PASSWORD}", **place)

            check(connect("owner", "s3tables:*", "sales/*"), connect("reader", "s3tables:GetTableData", "sales/orders"))
            total = workspace.cairn("sql", "SELECT sum(n) AS n FROM sales.orders", "--format", "csv", "--endpoint", url)
            assert total.split() == ["n", "5"], total
            workspace.cairn("admin", "tables", "close-bucket", "--endpoint", store)
            workspace.add_user(store, "general", [{"Effect": "Allow", "Action": "*", "Resource": "*"}])
            assert "The bucket cairn-tables is omitted" in workspace.cairn("export", "--access-key", "general", "--endpoint", store)
    print("ok")


if __name__ == "__main__":
    main()
