"""Superset lists the tables of a namespace, and draws a chart of one in Chromium. An argument names a file for a screenshot."""

import json
import sys
import tempfile
from pathlib import Path

import psycopg
from servers import Document, Workspace, fetch, find_port
from sql_servers import find_program, start_node

SUPERSET = find_program("superset", "superset")

TABLES = """
    CREATE SCHEMA sales;
    CREATE TABLE sales.orders (id int PRIMARY KEY, "Order Date" date, city text, price numeric(10, 2));
    INSERT INTO sales.orders VALUES
        (1, '2024-01-05', 'Lisbon', 19.99), (2, '2024-01-20', 'Oslo', 40.50), (3, '2024-02-29', 'Lisbon', 80.26);
    CREATE VIEW sales.cities AS SELECT DISTINCT city FROM sales.orders"""

# Every request runs as an administrator, so that neither this script nor Chromium has to sign in.
CONFIGURATION = """
from flask_login import login_user

SECRET_KEY = "only-for-this-test-0123456789"
WTF_CSRF_ENABLED = False
TALISMAN_ENABLED = False
RATELIMIT_ENABLED = False

def FLASK_APP_MUTATOR(app):
    def sign_in():
        users = app.appbuilder.sm
        login_user(users.find_user("ann") or users.add_user("ann", "Ann", "Lee", "ann@example.com", users.find_role("Admin"), "secret"))

    app.before_request_funcs.setdefault(None, []).insert(0, sign_in)
"""

REVENUE = {"expressionType": "SQL", "sqlExpression": "sum(price)", "label": "revenue"}


def call(url: str, body: Document | None = None) -> Document:
    return dict(json.loads(fetch(url, None if body is None else json.dumps(body).encode(), {"Content-Type": "application/json"})))


def create_chart(api: str, postgres_url: str) -> int:
    database = call(f"{api}/database/", {"database_name": "Cairn", "sqlalchemy_uri": postgres_url})["id"]
    assert sorted(call(f"{api}/database/{database}/schemas/")["result"]) == ["default", "sales"]
    tables = call(f"{api}/database/{database}/tables/?q=(schema_name:sales)")["result"]
    assert [(table["value"], table["type"]) for table in tables] == [("cities", "view"), ("orders", "table")], tables
    details = call(f"{api}/database/{database}/table_metadata/?name=orders&schema=sales")
    assert [column["name"] for column in details["columns"]] == ["id", "Order Date", "city", "price"], details

    dataset = call(f"{api}/dataset/", {"database": database, "schema": "sales", "table_name": "orders"})["id"]
    month = {"columnType": "BASE_AXIS", "expressionType": "SQL", "sqlExpression": "Order Date", "label": "month", "timeGrain": "P1M"}
    query = {"columns": [month], "metrics": [REVENUE], "orderby": [[REVENUE, True]]}
    rows = call(f"{api}/chart/data", {"datasource": {"id": dataset, "type": "table"}, "queries": [query]})["result"][0]["data"]
    assert [(row["month"], row["revenue"]) for row in rows] == [(1704067200000, 60.49), (1706745600000, 80.26)], rows

    # This kind of chart is drawn in SVG, so its labels are part of the page.
    options = {"viz_type": "dist_bar", "groupby": ["city"], "metrics": [REVENUE], "show_bar_value": True, "y_axis_format": ".2f"}
    chart = {"slice_name": "Revenue", "viz_type": "dist_bar", "datasource_id": dataset, "datasource_type": "table"}
    return int(call(f"{api}/chart/", chart | {"params": json.dumps(options)})["id"])


def check_chart(workspace: Workspace, url: str) -> None:
    screenshot = Path(sys.argv[1]).resolve() if len(sys.argv) > 1 else workspace.folder / "chart.png"
    options = ["--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--window-size=1200,700"]
    page = workspace.run(["chromium", *options, "--virtual-time-budget=60000", f"--screenshot={screenshot}", "--dump-dom", url])
    for label in "Lisbon", "Oslo", "100.25", "40.50":
        assert f">{label}</text>" in page, f"The chart lacks the label {label}."


with tempfile.TemporaryDirectory() as folder, start_node(workspace := Workspace(Path(folder))) as node:
    with psycopg.connect(node.postgres_url, autocommit=True) as connection:
        connection.execute(TABLES)
    (workspace.folder / "superset_config.py").write_text(CONFIGURATION)
    workspace.environment |= {"FLASK_APP": "superset", "SUPERSET_CONFIG_PATH": str(workspace.folder / "superset_config.py")}
    workspace.run([SUPERSET, "db", "upgrade"])
    workspace.run([SUPERSET, "init"])
    port = find_port()
    site = f"http://127.0.0.1:{port}"
    with workspace.serve([SUPERSET, "run", "--host", "127.0.0.1", "--port", str(port)], {}, lambda: fetch(f"{site}/health") == b"OK"):
        check_chart(workspace, f"{site}/explore/?slice_id={create_chart(f'{site}/api/v1', node.postgres_url)}")
print("ok")
