"""Compares Cairn's PostgreSQL port with PostgreSQL on random expressions and statements. The setting for its semantics is on.

Each case must give the same names, types, values and SQLSTATE on both servers, or else 0A000 on Cairn.

An operand is a column, a literal, a parameter, or an earlier expression that succeeded on both servers. Only the outermost
operation of a case can thus fail, which matters because SQL does not define which of two errors a statement reports.
The test does not check how many trailing zeros a numeric result has, except where the statement converts it to text.
It also ignores the name of a column that ends in a parameter, because the port adds casts to parameters. Cairn reports an invalid
regular expression even if the text is NULL. The test counts that as an earlier error.
"""

import argparse
import random
import re
import sys
import tempfile
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path

import psycopg
from servers import Workspace
from sql_comparison import NOT_SUPPORTED, Connection, Outcome, Parameter, run
from sql_grammar import CHANGES, EXPRESSIONS, FAMILIES, QUERIES, TYPES, WORDS, ZONES
from sql_precedence import PrecedenceComparison
from sql_servers import start_node, start_postgres

ROW_COUNT = 20
BATCH_SIZE = 50
MAX_OPERAND_LENGTH = 160
MAX_UNSUPPORTED_SHARE = 0.03
INVALID_PATTERN = "2201B"
PARAMETER_MARK = "\0"
TYPES_BY_OID = {kind.oid: name for name, kind in TYPES.items()}


@dataclass(frozen=True)
class Fragment:
    sql: str
    parameters: tuple[Parameter, ...] = ()


def split_forms(text: str, separator: str) -> list[str]:
    return [form for form in re.split(separator, text) if form]


def quote(text: str | None) -> str:
    return "NULL" if text is None else "'" + text.replace("'", "''") + "'"


def select(expressions: list[Fragment], condition: str) -> Fragment:
    parameters = tuple(parameter for expression in expressions for parameter in expression.parameters)
    return Fragment(f"SELECT {', '.join(expression.sql for expression in expressions)} FROM cases WHERE {condition}", parameters)


class Comparison:
    def __init__(self, cairn: Connection, postgres: Connection, seed: int) -> None:
        self.cairn = cairn
        self.postgres = postgres
        self.random = random.Random(seed)
        self.counts: Counter[str] = Counter()
        self.refusals: Counter[str] = Counter()
        self.is_binary = False
        self.zone = "UTC"
        # The expressions that succeeded, by zone, row and type. The row None stands for all rows.
        self.operands: dict[tuple[str, int | None, str], list[Fragment]] = defaultdict(list)

    def ask(self, connection: Connection, statement: Fragment) -> Outcome:
        numbers = iter(range(1, len(statement.parameters) + 1))
        sql = re.sub(PARAMETER_MARK, lambda _: f"${next(numbers)}", statement.sql)
        return run(connection, sql, statement.parameters, self.is_binary)

    def prepare(self, statement: str) -> None:
        for connection in (self.postgres, self.cairn):
            if (outcome := run(connection, statement)).state:
                raise RuntimeError(f"{statement[:200]} failed: {outcome}")

    def create_tables(self) -> None:
        columns = [(f"{name}_{number}", TYPES[name]) for name in FAMILIES["stored"] for number in (1, 2)]
        rows = [[str(k)] + [quote(self.choose_value(kind.values)) for _, kind in columns] for k in range(ROW_COUNT)]
        for table in ("cases", "changes"):
            self.prepare(f"DROP TABLE IF EXISTS {table}")
            self.prepare(f"CREATE TABLE {table} (k integer, {', '.join(f'{name} {kind.sql}' for name, kind in columns)})")
            self.prepare(f"INSERT INTO {table} VALUES {', '.join('(' + ', '.join(row) + ')' for row in rows)}")

    def choose_value(self, values: list[str]) -> str | None:
        return None if self.random.random() < 0.08 else self.random.choice(values)

    def draw_operand(self, name: str, row: int | None, allows_parameters: bool) -> Fragment:
        kind = TYPES[name]
        earlier = [item for item in self.operands[self.zone, row, name][-30:] if allows_parameters or not item.parameters]
        chance = self.random.random()
        if chance < 0.35 and earlier:
            operand = self.random.choice(earlier)
            return Fragment(f"({operand.sql})", operand.parameters)
        if chance < 0.75 and kind.is_stored:
            return Fragment(f"{name}_{self.random.choice((1, 2))}")

        text = self.choose_value(kind.values)
        if chance < 0.93 or not allows_parameters:
            literal = f"CAST({quote(text)} AS {kind.sql})"
            other = f"CAST({quote(self.choose_value(kind.values))} AS {kind.sql})"
            return Fragment(literal if kind.is_stored else f"(CASE WHEN k % 3 > 0 THEN {literal} ELSE {other} END)")

        value = None if text is None else text.encode()
        if self.is_binary and value is not None:
            value = self.postgres.pgconn.exec_params(b"SELECT $1", [value], [kind.oid], None, 1).get_value(0, 0)
        return Fragment(PARAMETER_MARK, (Parameter(kind.oid, value, self.is_binary),))

    def fill(self, form: str, row: int | None, types: list[str], allows_parameters: bool = True) -> Fragment:
        same = {"T": self.random.choice(types), "T1": self.random.choice(FAMILIES["scalar"])}
        parameters: list[Parameter] = []

        def draw(place: re.Match[str]) -> str:
            name = place[1]
            if name == "column":
                return f"{same['T']}_2"
            if name in WORDS:
                word = self.random.choice(WORDS[name])
                return f"({word})" if name == "number" else word
            operand = self.draw_operand(self.random.choice(FAMILIES.get(name, [same.get(name, name)])), row, allows_parameters)
            parameters.extend(operand.parameters)
            return operand.sql

        return Fragment(re.sub(r"\{([A-Za-z]\w*)\}", draw, form), tuple(parameters))

    def judge(self, statement: Fragment, expected: Outcome, actual: Outcome) -> bool:
        if actual.agrees_with(expected):
            self.counts["equal errors" if expected.state else "equal results"] += 1
            return True
        if actual.state == INVALID_PATTERN and expected.columns and set(expected.columns[0].values) == {None}:
            self.counts["earlier errors"] += 1
            return False
        if actual.state == NOT_SUPPORTED:
            self.counts["not supported"] += 1
            self.refusals[actual.message[:100]] += 1
            return False

        self.counts["different"] += 1
        parameters = [(parameter.oid, parameter.value) for parameter in statement.parameters]
        print(f"{statement.sql.replace(PARAMETER_MARK, '$')!r} {parameters or ''} in {self.zone}")
        if len(expected.columns) == len(actual.columns) > 1:
            pairs = [pair for pair in zip(expected.columns, actual.columns, strict=True) if pair[0] != pair[1]]
            expected, actual = (Outcome(columns=tuple(pair[side] for pair in pairs)) for side in (0, 1))
        print(f"  PostgreSQL: {expected}\n  Cairn:      {actual}", flush=True)
        return False

    def compare_batch(self, cases: list[tuple[Fragment, Outcome]], condition: str) -> Iterator[tuple[Fragment, Outcome]]:
        """Yields the cases that agree. One statement has them all, unless it fails."""
        actual = self.ask(self.cairn, select([expression for expression, _ in cases], condition))
        if actual.state and len(cases) > 1:
            yield from self.compare_batch(cases[: len(cases) // 2], condition)
            yield from self.compare_batch(cases[len(cases) // 2 :], condition)
            return
        for index, (expression, expected) in enumerate(cases):
            own = actual if actual.state else Outcome(columns=actual.columns[index : index + 1])
            if re.search(f"{PARAMETER_MARK}(::| AS | END)", expression.sql) and own.columns and expected.columns:
                own = Outcome(columns=(replace(own.columns[0], name=expected.columns[0].name),))
            if self.judge(select([expression], condition), expected, own):
                yield expression, expected

    def compare_expressions(self, forms: list[str]) -> None:
        row = None if self.random.random() < 0.2 else self.random.randrange(ROW_COUNT)
        condition = "true ORDER BY k" if row is None else f"k = {row}"
        valid: list[tuple[Fragment, Outcome]] = []
        for _ in range(BATCH_SIZE):
            expression = self.fill(self.random.choice(forms), row, list(TYPES))
            expected = self.ask(self.postgres, select([expression], condition))
            if not expected.state:
                valid.append((expression, expected))
            elif row is not None and self.is_valid(expected):
                list(self.compare_batch([(expression, expected)], condition))

        for expression, expected in self.compare_batch(valid, condition):
            name = TYPES_BY_OID.get(expected.columns[0].oid)
            if name and len(expression.sql) <= MAX_OPERAND_LENGTH:
                for key in [row] if row is not None else [None, *range(ROW_COUNT)]:
                    self.operands[self.zone, key, name].append(expression)

    @staticmethod
    def is_valid(expected: Outcome) -> bool:
        """A statement that PostgreSQL refuses for its syntax or types is no case, because Cairn also accepts DuckDB's dialect."""
        return not (expected.state or "").startswith("42")

    def compare_statement(self, statement: Fragment) -> bool:
        expected = self.ask(self.postgres, statement)
        return self.is_valid(expected) and self.judge(statement, expected, self.ask(self.cairn, statement))

    def compare_query(self, forms: list[str]) -> None:
        self.compare_statement(self.fill(self.random.choice(forms), None, list(TYPES)))

    def compare_change(self, forms: list[str]) -> None:
        form = self.random.choice(forms)
        steps = [self.fill(step, None, FAMILIES["stored"], not form.startswith("CREATE")) for step in form.split(";  ")]
        if not form.startswith("CREATE"):
            steps.append(Fragment("SELECT * FROM changes ORDER BY k"))
        if not all(self.compare_statement(step) for step in steps):
            for connection in (self.postgres, self.cairn):
                run(connection, "DROP VIEW IF EXISTS made")
                run(connection, "DROP TABLE IF EXISTS made")
            self.prepare("DELETE FROM changes")
            self.prepare("INSERT INTO changes SELECT * FROM cases")

    def run(self, case_count: int) -> None:
        self.prepare("SET TIME ZONE 'UTC'")
        self.create_tables()
        rounds: list[tuple[Callable[[list[str]], None], list[str], int]] = [
            (self.compare_expressions, split_forms(EXPRESSIONS, r"\n|;  "), 3),
            (self.compare_query, split_forms(QUERIES, r"\n"), 8),
            (self.compare_change, split_forms(CHANGES, r"\n"), 1),
        ]
        while self.counts.total() < case_count:
            self.zone = self.random.choice(ZONES)
            self.prepare(f"SET TIME ZONE '{self.zone}'")
            for compare, forms, repetitions in rounds:
                for _ in range(repetitions):
                    self.is_binary = self.random.random() < 0.5
                    compare(forms)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cases", type=int, default=20_000)
    parser.add_argument("--sequences", type=int, default=700, help="the number of cases of sql_precedence.py")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--servers", nargs=2, metavar=("CAIRN_URL", "POSTGRES_URL"), help="use these instead of starting both")
    options = parser.parse_args()
    with ExitStack() as stack:
        urls = options.servers
        rest_url = None
        if urls is None:
            workspace = Workspace(Path(stack.enter_context(tempfile.TemporaryDirectory())))
            node = stack.enter_context(start_node(workspace))
            rest_url = node.rest_url
            urls = [node.postgres_url, stack.enter_context(start_postgres(workspace))]
        cairn, postgres = (stack.enter_context(psycopg.connect(url, autocommit=True)) for url in urls)
        cairn.execute("SET cairn.postgres_semantics = on")
        comparison = Comparison(cairn, postgres, options.seed)
        comparison.run(options.cases)
        precedence = PrecedenceComparison(cairn, postgres, rest_url, options.seed)
        precedence.run(options.sequences)

    for message, count in comparison.refusals.most_common():
        print(f"{count:6} {message}")
    counts = comparison.counts
    print(f"Seed {options.seed}, {counts.total()} cases: {', '.join(f'{count} {name}' for name, count in sorted(counts.items()))}")
    print(f"Sequences of operators: {dict(precedence.counts)}")
    parts = (counts, precedence.counts)
    return int(any(part["different"] or part["not supported"] > MAX_UNSUPPORTED_SHARE * part.total() for part in parts))


if __name__ == "__main__":
    sys.exit(main())
