"""Compares how Cairn and PostgreSQL group operators: in select lists, in the choice of rows, in views, and over REST."""

import json
import random
import urllib.error
from collections import Counter

from servers import ROOT_PASSWORD, ROOT_USER, fetch
from sql_comparison import NOT_SUPPORTED, Connection, Outcome, run
from sql_operators import OTHERS, PORTABLE, ROWS, TABLE, Sequences

BATCH_SIZE = 40

CHANGES = [
    "DELETE FROM operands WHERE {0} RETURNING k",
    "UPDATE operands SET q = {0} WHERE {1} RETURNING k, q",
    "UPDATE operands SET k = k RETURNING k, {0} value",
    "MERGE INTO operands USING (SELECT 1 one) other ON {0} WHEN MATCHED AND {1} THEN DELETE",
    "CREATE VIEW chosen AS SELECT k, {0} value FROM operands WHERE {1};SELECT * FROM chosen",
]


def select(expressions: list[str]) -> str:
    return f"SELECT {', '.join(f'{text} c{index}' for index, text in enumerate(expressions))} FROM operands ORDER BY k"


def list_rows(outcome: Outcome) -> tuple[str | None, str, list[str]]:
    rows = zip(*(column.values for column in outcome.columns), strict=True)
    return outcome.state, outcome.tag, sorted(map(str, rows))


class PrecedenceComparison:
    def __init__(self, cairn: Connection, postgres: Connection, rest_url: str | None, seed: int) -> None:
        self.cairn = cairn
        self.postgres = postgres
        self.rest_url = rest_url
        self.random = random.Random(seed)
        self.counts: Counter[str] = Counter()
        self.seen: set[str] = set()

    def draw(self, sequences: Sequences, kind: str | None = None) -> str:
        """Returns a new sequence for which PostgreSQL has a value in every row."""
        while True:
            text = sequences.draw(kind)
            probe = f"NOT ({text})" if kind == "B" else text
            if text not in self.seen and not run(self.postgres, select([probe])).state:
                self.seen.add(text)
                return text

    def report(self, statement: str, expected: object, actual: object) -> None:
        is_refused = isinstance(actual, Outcome) and actual.state == NOT_SUPPORTED
        self.counts["not supported" if is_refused else "different"] += 1
        print(f"{statement}\n  PostgreSQL: {expected}\n  Cairn:      {actual}", flush=True)

    def compare_values(self, expressions: list[str]) -> None:
        expected, actual = (run(connection, select(expressions)) for connection in (self.postgres, self.cairn))
        if actual.agrees_with(expected):
            self.counts["equal results"] += len(expressions)
        elif len(expressions) == 1:
            self.report(select(expressions), expected, actual)
        else:
            self.compare_values(expressions[::2])
            self.compare_values(expressions[1::2])

    def compare_over_rest(self, conditions: list[str]) -> None:
        expected = self.postgres.execute(select(conditions).encode()).fetchall()
        actual: object
        try:
            body = json.dumps({"sql": select(conditions)}).encode()
            answer = fetch(f"{self.rest_url}/v1/query", body, {"X-API-Key": f"{ROOT_USER}:{ROOT_PASSWORD}"})
            actual = [tuple(row.values()) for row in json.loads(json.loads(answer)["result_json"])]
        except urllib.error.HTTPError as error:
            actual = error.read()
        if actual == expected:
            self.counts["equal results over REST"] += len(conditions)
        elif len(conditions) == 1:
            self.report(f"REST: {select(conditions)}", expected, actual)
        else:
            self.compare_over_rest(conditions[::2])
            self.compare_over_rest(conditions[1::2])

    def compare_change(self, script: str) -> None:
        outcomes = []
        for connection in (self.postgres, self.cairn):
            run(connection, "BEGIN")
            steps = [run(connection, step) for step in script.split(";")]
            outcomes.append(next((step for step in steps if step.state), steps[-1]))
            run(connection, "ROLLBACK")
            run(connection, "DROP VIEW IF EXISTS chosen")
        if list_rows(outcomes[0]) == list_rows(outcomes[1]):
            self.counts["equal changes"] += 1
        else:
            self.report(script, outcomes[0], outcomes[1])

    def is_refused(self, text: str) -> bool:
        return run(self.cairn, select([text])).state == NOT_SUPPORTED

    def run(self, case_count: int) -> None:
        for connection in (self.postgres, self.cairn):
            connection.execute("SET TIME ZONE 'UTC'")
            connection.execute("DROP TABLE IF EXISTS operands")
            connection.execute(f"CREATE TABLE {TABLE}".encode())
            connection.execute(f"INSERT INTO operands VALUES {ROWS}".encode())
        sequences = Sequences(self.random, self.is_refused, PORTABLE, OTHERS)
        portable = Sequences(self.random, self.is_refused, PORTABLE)
        while self.counts.total() < case_count:
            for change in CHANGES:
                self.compare_values([self.draw(sequences) for _ in range(BATCH_SIZE)])
                self.compare_change(change.format(self.draw(portable, "B"), self.draw(sequences, "B")))
            if self.rest_url:
                self.compare_over_rest([self.draw(portable, "B") for _ in range(BATCH_SIZE)])
