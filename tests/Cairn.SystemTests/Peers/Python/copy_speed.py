"""Times COPY and executemany in Cairn and in PostgreSQL, in alternating pairs, and checks that each write is one snapshot.

Usage: copy_speed.py [--pairs N] [--rows N] [CASE...]
Times are medians. CPU time is that of the server and its child processes. The first pair only warms both servers up.
"""

import argparse
import json
import os
import random
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

import psycopg
from servers import ROOT_PASSWORD, ROOT_USER, Workspace, fetch
from sql_servers import Node, start_node, start_postgres

type Row = tuple[int, str, float, datetime, bool]

COLUMNS = "n bigint, name text, price double precision, created timestamptz, paid boolean"
PIECE_BYTES = 128 << 10


@dataclass(frozen=True)
class Case:
    name: str
    row_count: int
    write: Callable[[psycopg.Connection, str], None]
    max_ratio: float


@dataclass(frozen=True)
class Sample:
    seconds: float
    cpu_seconds: float


def create_rows(count: int) -> list[Row]:
    chance = random.Random(60)
    start = datetime(2025, 1, 1, tzinfo=UTC)
    return [
        (n, f"customer {chance.randrange(100_000)}", chance.randrange(100_000) / 100, start + timedelta(seconds=n), n % 3 == 0)
        for n in range(count)
    ]


def read_cpu_seconds(program: str) -> float:
    """Sums the processes below this script that descend from the program, including the children that have ended."""
    processes = {}
    for path in Path("/proc").glob("[0-9]*/stat"):
        try:
            name, rest = path.read_text().split("(", 1)[1].rsplit(")", 1)
        except OSError:
            continue
        fields = rest.split()
        processes[int(path.parent.name)] = (name, int(fields[1]), sum(map(int, fields[11:15])))

    def belongs(process: int) -> bool:
        name, parent, _ = processes.get(process, ("", 0, 0))
        return name == program if parent == os.getpid() else parent > 0 and belongs(parent)

    return sum(ticks for process, (_, _, ticks) in processes.items() if belongs(process)) / os.sysconf("SC_CLK_TCK")


def measure(case: Case, db: psycopg.Connection, table: str, program: str) -> Sample:
    db.execute(f"CREATE TABLE {table} ({COLUMNS})")
    cpu_seconds = read_cpu_seconds(program)
    began = time.perf_counter()
    with db.transaction():
        case.write(db, table)
    sample = Sample(time.perf_counter() - began, read_cpu_seconds(program) - cpu_seconds)
    assert db.execute(f"SELECT count(*), max(n) FROM {table}").fetchone() == (case.row_count, case.row_count - 1)
    return sample


def count_snapshots(node: Node, table: str) -> int:
    url = f"{node.rest_url}/iceberg/v1/namespaces/default/tables/{table}"
    return len(json.loads(fetch(url, headers={"Authorization": f"Bearer {ROOT_USER}:{ROOT_PASSWORD}"}))["metadata"]["snapshots"])


def run(case: Case, node: Node, postgres: str, pairs: int) -> bool:
    samples: dict[str, list[Sample]] = {"cairn": [], "postgres": []}
    with psycopg.connect(node.postgres_url, autocommit=True) as ours, psycopg.connect(postgres, autocommit=True) as theirs:
        for pair in range(1 + pairs):
            table = f"{case.name}_{pair}"
            for program, db in [("cairn", ours), ("postgres", theirs)][:: 1 if pair % 2 else -1]:
                samples[program].append(measure(case, db, table, program))
            assert count_snapshots(node, table) == 1, f"{case.name} has not created exactly one snapshot."
            for db in (ours, theirs):
                db.execute(f"DROP TABLE {table}")
    print(f"{case.name}, {case.row_count} rows, one snapshot each")
    for program, (first, *rest) in samples.items():
        seconds = statistics.median(sample.seconds for sample in rest)
        cpu_seconds = statistics.median(sample.cpu_seconds for sample in rest)
        print(f"  {program:9} {seconds:6.3f} s, CPU {cpu_seconds:5.2f} s (warm-up: {first.seconds:.3f} s)")
    ratios = [a.seconds / b.seconds for a, b in zip(samples["cairn"][1:], samples["postgres"][1:], strict=True)]
    ratio = statistics.median(ratios)
    print(f"  ratio     {ratio:6.2f} ({min(ratios):.2f} to {max(ratios):.2f}), target at most {case.max_ratio}", flush=True)
    return ratio <= case.max_ratio


def create_cases(row_count: int) -> list[Case]:
    rows = create_rows(row_count)
    text = "".join(f"{n},{name},{price},{created},{'t' if paid else 'f'}\n" for n, name, price, created, paid in rows).encode()
    batch = rows[:10_000]

    def copy(db: psycopg.Connection, table: str) -> None:
        with db.cursor().copy(f"COPY {table} FROM STDIN (FORMAT csv)") as stream:
            for start in range(0, len(text), PIECE_BYTES):
                stream.write(text[start : start + PIECE_BYTES])

    def execute_many(db: psycopg.Connection, table: str) -> None:
        db.cursor().executemany(f"INSERT INTO {table} VALUES (%s, %s, %s, %s, %s)", batch)

    return [Case("copy", row_count, copy, 2), Case("executemany", len(batch), execute_many, 3)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=7)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("cases", nargs="*")
    options = parser.parse_args()
    cases = [case for case in create_cases(options.rows) if case.name in options.cases or not options.cases]
    # Both servers keep their data on the same file system.
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        workspace = Workspace(Path(folder))
        with start_node(workspace) as node, start_postgres(workspace) as postgres:
            results = [run(case, node, postgres, options.pairs) for case in cases]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
