"""Compares statements that change something with PostgreSQL: their command tags, their rows and the table afterwards.

The cases are those of sql_statements.txt, and random joins in UPDATE and DELETE. A case that Cairn must refuse has to
pass PostgreSQL's parser, and to fail in Cairn with 0A000 and the given words.
"""

import argparse
import ast
import random
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import psycopg
from servers import PROGRAMS, Workspace
from sql_servers import start_node, start_postgres

SETUP = """
    CREATE SCHEMA shop; CREATE SCHEMA other; SET search_path = shop;
    CREATE TABLE t (id int PRIMARY KEY, k int, v text, price numeric(9, 2));
    INSERT INTO t SELECT n, nullif(n % 4, 3), 't' || n, n * 1.25 FROM generate_series(1, 9) n;
    DELETE FROM t WHERE id = 5;
    CREATE TABLE s (id int, k int, w text, day date);
    INSERT INTO s SELECT n, nullif(n % 3, 0), 's' || n, date '2024-01-01' + n FROM generate_series(2, 12, 2) n;
    CREATE TABLE other.t AS SELECT 1 AS id, 'other' AS v;
    CREATE TABLE counted (n serial PRIMARY KEY); INSERT INTO counted DEFAULT VALUES;
    CREATE VIEW seen AS SELECT id, w FROM s"""

# Cairn has these commands, or needs more than their names to refuse them.
PARSED = """ABORT, ALTER TABLE, ALTER VIEW, BEGIN, CLOSE, COMMENT, COMMIT, COPY, CREATE INDEX, CREATE SCHEMA,
    CREATE TABLE, CREATE TABLE AS, CREATE VIEW, DEALLOCATE, DECLARE, DELETE, DISCARD, DROP SCHEMA, DROP TABLE,
    DROP VIEW, END, EXPLAIN, FETCH, INSERT, MERGE, MOVE, RELEASE SAVEPOINT, RESET, ROLLBACK, ROLLBACK TO SAVEPOINT,
    SAVEPOINT, SELECT, SELECT INTO, SET, SET ROLE, SET SESSION AUTHORIZATION, SET TRANSACTION, SHOW, START TRANSACTION,
    TABLE, TRUNCATE, UPDATE, VALUES, WITH"""


def ask(db: psycopg.Connection, case: str) -> object:
    sql, _, values = case.partition(" <- ")
    try:
        cursor = psycopg.RawCursor(db).execute(sql, ast.literal_eval(values) if values else None)
    except psycopg.Error as error:
        return error.sqlstate
    if cursor.description is None:
        return cursor.statusmessage
    return cursor.statusmessage, [column.name for column in cursor.description], sorted(map(repr, cursor))


def run_case(db: psycopg.Connection, case: str) -> list[object]:
    if case.startswith("! "):
        return [ask(db, step) for step in case[2:].split("; ")]
    return [ask(db, step) for step in ["BEGIN", *case.split("; "), "SELECT * FROM t", "ROLLBACK"]]


def find_difference(cairn: psycopg.Connection, postgres: psycopg.Connection, case: str) -> str | None:
    sql, _, words = case.partition(" => ")
    expected = run_case(postgres, sql)
    if not words:
        pairs = zip(run_case(cairn, sql), expected, strict=True)
        return next((f"{found} instead of {right}" for found, right in pairs if found != right), None)
    if "42601" in expected:
        return "a syntax error in PostgreSQL"
    return find_wrong_refusal(cairn, sql, words)


def find_wrong_refusal(cairn: psycopg.Connection, sql: str, words: str) -> str | None:
    try:
        cairn.execute(sql)
    except psycopg.Error as error:
        return None if error.sqlstate == "0A000" and words in str(error) else f"{error.sqlstate} {error}"
    return "no refusal"


def generate_joins(seed: int, count: int) -> Iterator[str]:
    """The values depend only on x.k, so it does not matter which of several matching rows is used."""
    pick = random.Random(seed).choice
    for _ in range(count):
        query = pick(["SELECT id, k FROM s", "SELECT id, k FROM t", "SELECT max(id) AS id, k FROM s GROUP BY k"])
        query += pick(["", f" ORDER BY 1 DESC LIMIT {pick(range(5))}", " UNION ALL SELECT k, id FROM s"])
        start, source = pick([("", "s"), ("", "t"), ("", f"({query})"), (f"WITH c AS ({query}) ", "c")])
        join = pick(["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"])
        source += " x" + pick(["", ", seen y", f" {join} seen y ON y.id = x.id + {pick(range(3))}"])
        condition = f"x.k {pick(['=', 'IS NOT DISTINCT FROM'])} t.{pick(['k', 'id'])}"
        condition += pick(["", f" AND x.id {pick(['<', '<>', '>='])} t.id", " AND t.id NOT IN (SELECT id FROM s)"])
        cells = pick(["k = x.k + 1", "price = price * x.k, v = v || x.k", "id = t.id + 100, k = t.id"])
        change = pick([f"UPDATE t SET {cells} FROM", "DELETE FROM t USING"])
        ending = pick(["", " RETURNING t.*", " RETURNING v, x.k, t.id - x.k AS gap"])
        yield f"{start}{change} {source} WHERE {condition}{ending}"


def find_unnamed_commands(workspace: Workspace, url: str) -> Iterator[str]:
    """Cairn must refuse by its name each command of psql's help that it does not have."""
    listed = workspace.run([PROGRAMS / "psql", url, "-c", r"\h"])
    commands = set(re.split(r"\s\s+| (?=(?:ALTER|CREATE|DROP) )", listed.strip())[1:])
    commands -= set(re.split(r",\s+", PARSED))
    assert len(commands) > 100, listed
    with psycopg.connect(url, autocommit=True) as db:
        for command in sorted(commands):
            if found := find_wrong_refusal(db, f"{command} x", " ".join(command.split()[:2])):
                yield f"{command} gives {found}"


def compare(cairn_url: str, postgres_url: str, cases: list[str]) -> list[str]:
    with (
        psycopg.connect(cairn_url, autocommit=True, prepare_threshold=None) as cairn,
        psycopg.connect(postgres_url, autocommit=True, prepare_threshold=None) as postgres,
    ):
        cairn.execute(SETUP)
        postgres.execute(SETUP)
        return [f"{case}\n    gives {found}" for case in cases if (found := find_difference(cairn, postgres, case))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cases", type=int, default=30)
    options = parser.parse_args()
    lines = Path(__file__).with_suffix(".txt").read_text(encoding="utf-8").splitlines()
    cases = [*generate_joins(options.seed, options.cases), *(line for line in lines if line and line[0] != "#")]
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        with start_node(workspace) as node, start_postgres(workspace) as postgres_url:
            differences = compare(node.postgres_url, postgres_url, cases)
            differences += find_unnamed_commands(workspace, node.postgres_url)
            for command, comment in [(r"\d+ shop.t", "a price"), (r"\dt+ shop.t", "a table"), (r"\dn+", "a schema")]:
                shown = workspace.run([PROGRAMS / "psql", node.postgres_url, "-c", command], (0, 1))
                if comment not in shown:
                    differences.append(f"{command} gives {shown}")
    if differences:
        sys.exit("\n".join(differences))
    print("ok")


if __name__ == "__main__":
    main()
