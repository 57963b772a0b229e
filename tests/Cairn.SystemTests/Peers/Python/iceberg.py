"""PyIceberg and Trino write and change random tables. Cairn's SQL must return the rows that they return, or refuse."""

import json
import os
import random
import tempfile
import threading
import urllib.error
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import pyarrow as pa
from explore import Outcome, explore, read_seeds
from iceberg_catalog import CHECKS, Peers
from iceberg_values import NAMES, choose_fields, choose_type, choose_value, normalize
from pyiceberg.catalog import load_catalog
from pyiceberg.schema import Schema
from pyiceberg.table import Table
from pyiceberg.types import IcebergType, IntegerType, ListType, LongType, MapType, NestedField, StructType
from servers import REGION, ROOT_PASSWORD, ROOT_USER, Workspace, fetch, find_port
from trino import Trino, start_trino

# Numbers the rows, and never changes.
ROW = "n"
KINDS = {"append": 4, "rewrite": 1, "add": 2, "drop": 2, "rename": 2, "widen": 1, "trino delete": 2, "trino update": 1, "trino insert": 1}


@dataclass(frozen=True)
class Step:
    kind: str
    # The seed of all further choices, such as the column and the values.
    details: int


def generate(chance: random.Random) -> list[Step]:
    kinds = ["add", "add", "append", *chance.choices(list(KINDS), list(KINDS.values()), k=4)]
    return [Step(kind, chance.getrandbits(32)) for kind in ["create", *kinds]]


def find_structs(kind: IcebergType, path: tuple[str, ...] = ()) -> Iterator[tuple[tuple[str, ...], StructType]]:
    if isinstance(kind, StructType):
        yield path, kind
        for field in kind.fields:
            yield from find_structs(field.field_type, (*path, field.name))
    elif isinstance(kind, ListType):
        yield from find_structs(kind.element_type, (*path, "element"))
    elif isinstance(kind, MapType):
        yield from find_structs(kind.value_type, (*path, "value"))


def change_schema(table: Table, kind: str, chance: random.Random) -> None:
    path, struct = chance.choice(list(find_structs(table.schema().as_struct())))
    fields = [field for field in struct.fields if field.name != ROW]
    unused = chance.choice([name for name in NAMES if all(field.name != name for field in fields)])
    integers = [field for field in fields if isinstance(field.field_type, IntegerType)]
    with table.update_schema() as update:
        if kind == "add":
            update.add_column((*path, unused), choose_type(chance, len(path)))
        elif kind == "drop" and len(struct.fields) > 1:
            update.delete_column((*path, chance.choice(fields).name))
        elif kind == "rename" and fields:
            update.rename_column((*path, chance.choice(fields).name), unused)
        elif kind == "widen" and integers:
            update.update_column((*path, chance.choice(integers).name), LongType())


def sort_rows(rows: Sequence[object], schema: Schema) -> list[object]:
    return sorted((normalize(row, schema.as_struct()) for row in rows), key=lambda row: str(row).partition(")")[0])


class Engines(Peers):
    tables = 0
    rows = 0

    def run(self, histories: list[list[Step]]) -> list[Outcome]:
        return [self.run_one(history) for history in histories]

    def run_one(self, history: list[Step]) -> Outcome:
        self.tables += 1
        self.rows = 0
        name = f"t{self.tables}"
        fields = choose_fields(random.Random(history[0].details), 3) if history and history[0].kind == "create" else []
        table = self.catalog.create_table(f"default.{name}", Schema(NestedField(1, ROW, LongType(), required=False), *fields))
        for step in history:
            self.apply(table, step)
        outcome = self.compare(table.refresh(), name)
        if outcome == Outcome():
            outcome = self.compare_compacted(table, name)
        self.catalog.drop_table(f"default.{name}")
        return outcome

    def apply(self, table: Table, step: Step) -> None:
        chance = random.Random(step.details)
        name = f"cairn.default.{table.name()[-1]}"
        some = f"{ROW} = {chance.randint(0, self.rows)} OR {ROW} = {chance.randint(0, self.rows)}"
        if step.kind == "append":
            rows = [{field.name: choose_value(chance, field.field_type) for field in table.schema().fields} for _ in range(4)]
            numbered = [row | {ROW: self.rows + index} for index, row in enumerate(rows)]
            table.append(pa.Table.from_pylist(numbered, table.schema().as_arrow()))
            self.rows += len(rows)
        elif step.kind == "rewrite":
            table.delete(some)
        elif step.kind == "trino delete":
            self.trino.run(f"DELETE FROM {name} WHERE {some}")
        elif step.kind == "trino update":
            self.trino.run(f"UPDATE {name} SET {ROW} = -1 - {ROW} WHERE {some}")
        elif step.kind == "trino insert":
            self.trino.run(f"INSERT INTO {name} ({ROW}) VALUES ({self.rows})")
            self.rows += 1
        elif step.kind != "create":
            change_schema(table, step.kind, chance)
        table.refresh()

    def compare_compacted(self, table: Table, name: str) -> Outcome:
        select = f"FROM {name} ORDER BY {ROW}"
        before = self.query(select)
        self.compact(name)
        return self.compare(table.refresh(), name) if self.query(select) == before else Outcome("Compaction changed the rows.")

    def compare(self, table: Table, name: str) -> Outcome:
        """Where the two engines differ from each other, Cairn has to agree with one of them."""
        query = json.dumps({"sql": f"SELECT * FROM {name}", "format": "jsonl"}).encode()
        try:
            lines = fetch(f"{self.tables_url}/v1/query", query, {"X-API-Key": self.api_key}).splitlines()
        except urllib.error.HTTPError as refusal:
            text = f"{refusal.code} {refusal.read().decode()}"
            return Outcome(report=text) if refusal.code == 501 else Outcome(f"The query fails with {text}\n{table.schema()}")
        found = sort_rows([json.loads(line) for line in lines], table.schema())
        expected = sort_rows(table.scan().to_arrow().to_pylist(), table.schema())
        if found == expected:
            return Outcome()
        second = sort_rows(self.trino.run(f"SELECT * FROM cairn.default.{name}"), table.schema())
        return Outcome(None if found == second else f"{table.schema()}\nCairn:     {found}\nPyIceberg: {expected}\nTrino:     {second}")


def check_creation(trino: Trino) -> None:
    trino.run("CREATE TABLE cairn.default.made AS SELECT 1 AS k")
    trino.run("CREATE OR REPLACE TABLE cairn.default.made AS SELECT 2 AS k")
    assert trino.run("SELECT * FROM cairn.default.made") == [[2]]
    trino.run("DROP TABLE cairn.default.made")


def check_changes_beside_flushes(engines: Engines) -> None:
    """Trino deletes and updates rows of a table to which Cairn commits new rows all the time."""

    def write(number: int) -> None:
        engines.post("data", {"table": "busy", "payload": {"n": number}})
        engines.post("tables/busy/fold", {})

    def keep_writing() -> None:
        while not done.wait(1):
            write(0)

    for number in range(1, 5):
        write(number)
    done = threading.Event()
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(keep_writing)
        try:
            engines.trino.run("DELETE FROM cairn.default.busy WHERE n <= 2")
            engines.trino.run("UPDATE cairn.default.busy SET n = -n WHERE n <= 3")
        finally:
            done.set()
        writer.result()
    assert engines.query("SELECT n FROM busy WHERE n <> 0 ORDER BY n") == [{"n": -3}, {"n": 4}]


def main() -> None:
    seeds = read_seeds(__doc__)
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    with tempfile.TemporaryDirectory() as folder:
        workspace, port = Workspace(Path(folder)), find_port()
        tables_url, api_key = f"http://127.0.0.1:{port}", workspace.cairn("tables", "key").split()[0]
        with workspace.start_cairn(tables_port=port) as store, start_trino(workspace, store, tables_url) as trino:
            access = {"s3.endpoint": store, "s3.region": REGION, "s3.access-key-id": ROOT_USER, "s3.secret-access-key": ROOT_PASSWORD}
            catalog = load_catalog("cairn", type="rest", uri=f"{tables_url}/iceberg", token=api_key, **access)
            check_creation(trino)
            engines = Engines(catalog, trino, tables_url, api_key)
            check_changes_beside_flushes(engines)
            for check in CHECKS:
                check(engines)
            explore(seeds, generate, engines.run, batch_size=10)


if __name__ == "__main__":
    main()
