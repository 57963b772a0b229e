"""PostgreSQL imports a namespace with postgres_fdw, and reads, joins and changes its tables."""

import tempfile
from pathlib import Path

import psycopg
from servers import ROOT_PASSWORD, ROOT_USER, Workspace
from sql_servers import start_node, start_postgres

TABLES = """
    CREATE SCHEMA sales;
    CREATE TABLE sales.orders (id int PRIMARY KEY, "Order Date" date, city text, price numeric(10, 2), weight float8, sent timestamptz);
    INSERT INTO sales.orders
        SELECT n, DATE '2024-01-01' + n::int, 'city ' || n % 3, n + 0.99, n / 7::float8, TIMESTAMPTZ '2024-02-29 01:02:03.456789+02'
        FROM generate_series(1, 250) AS numbers(n);
    CREATE VIEW sales.cities AS SELECT DISTINCT city FROM sales.orders"""

# postgres_fdw sends the conditions, the aggregates and the join to Cairn, and fetches 100 rows at a time.
QUERIES = [
    "SELECT * FROM sales.orders ORDER BY id",
    """SELECT id FROM sales.orders WHERE price > 200.5 AND "Order Date" < '2024-08-01' AND city IN ('city 1', 'city 2') ORDER BY id""",
    "SELECT city, count(*), sum(price) FROM sales.orders GROUP BY city ORDER BY city",
    "SELECT id FROM sales.orders JOIN sales.cities USING (city) WHERE city LIKE '%1' ORDER BY id DESC LIMIT 5",
]

with tempfile.TemporaryDirectory() as folder:
    workspace = Workspace(Path(folder))
    with (
        start_node(workspace) as node,
        start_postgres(workspace) as postgres_url,
        psycopg.connect(node.postgres_url, autocommit=True) as cairn,
        psycopg.connect(postgres_url, autocommit=True) as postgres,
    ):
        cairn.execute(TABLES)
        postgres.execute(f"""
            CREATE EXTENSION postgres_fdw;
            CREATE SERVER cairn FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '{node.postgres_port}', dbname 'cairn');
            CREATE USER MAPPING FOR CURRENT_USER SERVER cairn OPTIONS (user '{ROOT_USER}', password '{ROOT_PASSWORD}');
            CREATE SCHEMA sales;
            IMPORT FOREIGN SCHEMA sales FROM SERVER cairn INTO sales""")
        for query in QUERIES:
            expected = cairn.execute(query).fetchall()
            assert expected and postgres.execute(query).fetchall() == expected, query

        postgres.execute("INSERT INTO sales.orders (id, price) VALUES (1000, 19.99)")
        postgres.execute("UPDATE sales.orders SET price = price + 1 WHERE id = 1000")
        postgres.execute("DELETE FROM sales.orders WHERE id < 1000")
        assert cairn.execute("SELECT id, price::text FROM sales.orders").fetchall() == [(1000, "20.99")]
print("ok")
