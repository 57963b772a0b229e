"""Kills a node again and again during transactions, and checks that each of them is whole or absent."""

import random
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import psycopg
from servers import Workspace, wait_until
from sql_servers import start_node

TRANSACTIONS = 200
TRANSACTIONS_PER_START = 20
ROWS = 5

type Connection = psycopg.Connection[tuple[int, ...]]


@dataclass
class Series:
    """Numbered transactions on one table. read returns the number of the last one, and fails if it is incomplete."""

    write: Callable[[Connection, int], None]
    read: Callable[[Connection], int]
    acknowledged: int = 0

    def run(self, url: str) -> None:
        try:
            with psycopg.connect(url) as db:
                while True:
                    self.write(db, self.acknowledged + 1)
                    db.commit()
                    self.acknowledged += 1
        except psycopg.OperationalError as failure:
            # Only the loss of the connection has no SQLSTATE.
            if failure.sqlstate is not None:
                raise

    def check(self, db: Connection) -> None:
        found = self.read(db)
        expect(found in (self.acknowledged, self.acknowledged + 1), f"{self.acknowledged} were acknowledged, but {found} are there")
        self.acknowledged = found


def expect(condition: bool, problem: object) -> None:
    if not condition:
        raise AssertionError(problem)


def append(db: Connection, number: int) -> None:
    db.cursor().executemany("INSERT INTO appended VALUES (%s, %s)", [(number, part) for part in range(ROWS)])


def read_appended(db: Connection) -> int:
    rows = db.execute("SELECT number, part FROM appended ORDER BY 1, 2").fetchall()
    last = len(rows) // ROWS
    expect(rows == [(number, part) for number in range(1, last + 1) for part in range(ROWS)], rows)
    return last


def update(db: Connection, _number: int) -> None:
    db.execute("UPDATE accounts SET balance = balance - 1 WHERE id = 1")
    db.execute("UPDATE accounts SET balance = balance + 1 WHERE id = 2")


def read_updated(db: Connection) -> int:
    (debit,), (credit,) = db.execute("SELECT balance FROM accounts ORDER BY id").fetchall()
    expect(debit == -credit, (debit, credit))
    return credit


def replace(db: Connection, number: int) -> None:
    db.execute("DROP TABLE IF EXISTS frame")
    db.execute("CREATE TABLE frame (number int)")
    db.cursor().executemany("INSERT INTO frame VALUES (%s)", [(number,)] * ROWS)


def read_replaced(db: Connection) -> int:
    rows = db.execute("SELECT number FROM frame").fetchall()
    expect(rows == rows[:1] * ROWS, rows)
    return rows[0][0]


def swap(db: Connection, number: int) -> None:
    db.execute("DROP TABLE IF EXISTS model_backup")
    db.commit()
    db.execute("CREATE TABLE model_next AS SELECT %s::int AS number", [number])
    db.execute("ALTER TABLE model RENAME TO model_backup")
    db.execute("ALTER TABLE model_next RENAME TO model")


def read_swapped(db: Connection) -> int:
    ((number,),) = db.execute("SELECT number FROM model").fetchall()
    listed = db.execute("SELECT table_name FROM information_schema.tables WHERE table_name IN ('model_next', 'model_backup')")
    if others := [str(name) for (name,) in listed]:
        expect(others == ["model_backup"] and db.execute("SELECT number FROM model_backup").fetchall() == [(number - 1,)], others)
    return number


def create(db: Connection) -> None:
    db.execute("CREATE TABLE appended (number int, part int)")
    db.execute("CREATE TABLE accounts AS SELECT * FROM (VALUES (1, 0), (2, 0)) AS rows (id, balance)")
    db.execute("CREATE TABLE model AS SELECT 0 AS number")
    replace(db, 0)


def main(workspace: Workspace) -> None:
    delays = random.Random(60)
    series = [Series(append, read_appended), Series(update, read_updated), Series(replace, read_replaced), Series(swap, read_swapped)]

    def count() -> int:
        return sum(each.acknowledged for each in series)

    def wait_for(goal: int, runs: list[Future[None]]) -> None:
        expect(wait_until(lambda: count() >= goal or any(run.done() for run in runs), 600), "The transactions hang.")

    kills = 0
    with ThreadPoolExecutor(len(series)) as pool:
        while True:
            # The end of this block kills the node with SIGKILL.
            with start_node(workspace) as node:
                with psycopg.connect(node.postgres_url, autocommit=True) as db:
                    if kills == 0:
                        create(db)
                    for each in series:
                        each.check(db)
                if count() >= TRANSACTIONS:
                    break
                runs = [pool.submit(each.run, node.postgres_url) for each in series]
                wait_for(count() + TRANSACTIONS_PER_START, runs)
                time.sleep(delays.random() / 5)
            for run in runs:
                run.result()
            kills += 1
    expect(all(each.acknowledged > 0 for each in series), series)
    print(f"ok: {count()} transactions and {kills} kills")


with tempfile.TemporaryDirectory() as folder:
    main(Workspace(Path(folder)))
