"""dbt builds the same project three times on Cairn and on PostgreSQL. All rows, types and comments must agree.

The seed changes between the runs, and so does the definition of each view. The third run adds a column to a model.
dbt-core is real. Its adapter is not dbt-postgres, but the one in Clients/Dbt, which replays its statements.
"""

import json
import shutil
import tempfile
from pathlib import Path
from urllib.parse import urlsplit

import psycopg
from servers import Workspace
from sql_servers import find_program, start_node, start_postgres

PROJECT = Path(__file__).resolve().parents[2] / "Clients" / "Dbt"
HEADER = "id,customer,amount,is_paid,updated_at"
SEEDS = [
    ["1,Ann,10.5,true,2024-01-01 10:00:00", "2,O'Hara,20.25,false,2024-01-01 11:00:00", "3,,5,,2024-01-01 12:00:00"],
    ["1,Ann,10.5,true,2024-01-01 10:00:00", "2,O'Hara,21,true,2024-01-02 11:00:00", "4,Zoë,7,true,2024-01-02 12:00:00"],
    ["1,Ann,11.5,true,2024-01-03 10:00:00", "2,Ann,22,true,2024-01-03 11:00:00", "3,Bob,5,false,2024-01-03 12:00:00"],
]
RELATION_COUNT = 9
COLUMNS = """
    SELECT c.relname, c.relkind, obj_description(c.oid, 'pg_class'), a.attname, format_type(a.atttypid, NULL),
        col_description(c.oid, a.attnum)
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_attribute a ON a.attrelid = c.oid
    WHERE n.nspname = 'shop' AND a.attnum > 0 ORDER BY c.relname, a.attnum"""

# The times and the IDs of this snapshot come from the clock.
SELECTED = {"checked": "id, amount, dbt_valid_to IS NULL, rank() OVER (ORDER BY dbt_valid_from)"}


def run_dbt(workspace: Workspace, url: str, run: int) -> None:
    address = urlsplit(url)
    target = {"type": "replay", "url": url, "database": address.path[1:], "schema": "shop", "threads": 2}
    profiles = {"shop": {"target": "test", "outputs": {"test": target}}}
    (workspace.folder / "profiles.yml").write_text(json.dumps(profiles))
    workspace.environment |= {"RUN": str(run), "DO_NOT_TRACK": "1", "PYTHONPATH": str(workspace.folder)}
    workspace.run([find_program("dbt", "dbt"), "build", "--target-path", f"target-{address.port}"])


def read_schema(url: str) -> dict[str, list[str]]:
    with psycopg.connect(url, autocommit=True) as db:
        columns = db.execute(COLUMNS).fetchall()
        found = {"columns": [repr(column) for column in columns]}
        for name in {column[0] for column in columns}:
            found[name] = sorted(map(repr, db.execute(f"SELECT {SELECTED.get(name, '*')} FROM shop.{name}")))
        return found


def compare_runs(workspace: Workspace, cairn: str, postgres: str) -> None:
    shutil.copytree(PROJECT, workspace.folder, dirs_exist_ok=True)
    (workspace.folder / "seeds").mkdir()
    for run, rows in enumerate(SEEDS, 1):
        (workspace.folder / "seeds" / "orders.csv").write_text("\n".join([HEADER, *rows, ""]), encoding="utf-8")
        run_dbt(workspace, cairn, run)
        run_dbt(workspace, postgres, run)
        found = read_schema(cairn)
        expected = read_schema(postgres)
        assert len(expected) == RELATION_COUNT + 1 and all(expected.values()), expected
        for name, lines in expected.items():
            assert found[name] == lines, f"{name} differs after run {run}: {sorted(set(found[name]) ^ set(lines))}"


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        scratch = Workspace(Path(folder))
        with start_node(scratch) as node, start_postgres(scratch) as postgres_url:
            compare_runs(scratch, node.postgres_url, postgres_url)
    print("ok")
