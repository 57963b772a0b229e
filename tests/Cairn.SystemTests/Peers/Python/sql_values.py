"""Runs random statements with awkward literals and parameters against Cairn and PostgreSQL, in the text and the binary format.

Each statement must give the same bytes, the same command tag or the same SQLSTATE on both servers, unless Cairn refuses it as not
supported. After each change, the tables must be equal too. The arguments are the number of cases and the seed.
"""

import random
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import psycopg
from psycopg import pq
from servers import Workspace
from sql_servers import start_node, start_postgres

NOT_SUPPORTED = "0A000"
MAX_ROWS = 40
MAX_REPORTED = 40

# Each change commits a snapshot, so most cases are queries.
CHANGE_SHARE = 0.1

Outcome = tuple[str, list[int], list[list[bytes | None]]]


def make_integer(bits: int) -> Callable[[random.Random], str]:
    edges = [str(2 ** (bits - 1) - 1), str(-(2 ** (bits - 1))), str(2 ** (bits - 1)), "5.6", "6.0", "1e2", " 7 ", "+5", "-0", "x", ""]
    return lambda rng: rng.choice(edges) if rng.random() < 0.3 else str(rng.randrange(-9, 10) << rng.choice([0, 0, bits - 5]))


def make_float(rng: random.Random) -> str:
    edges = ["NaN", "Infinity", "-inf", "-0", "1e39", "1e-46", "1e309", "1e-400", "5e-324", "16777217", "0.1", "1e15", "1e6", ".5", "1,5"]
    return rng.choice(edges) if rng.random() < 0.4 else repr((rng.random() - 0.5) * 10 ** rng.randrange(-8, 20))


def make_decimal(rng: random.Random) -> str:
    edges = ["1.234", "1.23", "1.235", "-1.225", "1.2E-7", "5e-10", "123e-2", "1E+3", "99999999.995", "0.000", "-0.001", "1.", "1.2.3"]
    return rng.choice(edges) if rng.random() < 0.6 else f"{rng.randrange(-(10**7), 10**7)}.{rng.randrange(10 ** rng.randrange(1, 22))}"


def make_date(rng: random.Random) -> str:
    edges = ["infinity", "-infinity", "0044-03-15 BC", "12000-01-01", "2023-02-29", "2024-02-29", "1/8/1999", "20240229", "2024-1-1x", "x"]
    return rng.choice(edges) if rng.random() < 0.3 else f"{rng.choice([1, 1582, 1969, 2024, 9999]):04}-{rng.randrange(1, 13):02}-28"


def make_clock(rng: random.Random) -> str:
    edges = ["00:00", "24:00:00", "23:59:59.9999996", "25:00", "1:02 pm", "10:00:00.1234565", "10:61:00"]
    return rng.choice(edges) if rng.random() < 0.4 else f"{rng.randrange(24):02}:30:{rng.randrange(60):02}.{rng.randrange(10**6)}"


def make_timestamp(rng: random.Random) -> str:
    date = make_date(rng)
    if not date[-1].isdigit() or rng.random() < 0.2:
        return date
    return f"{date} {make_clock(rng)}{rng.choice(['', '', '+00', '-03:30', ' +0545', ' UTC', ' BST', '+16'])}"


def make_interval(rng: random.Random) -> str:
    fields = ["1 year", "-14 mons", "1.5 days", "-3 days", "2 weeks", "04:05:06.789", "-100:00", "90 min"]
    return rng.choice(["P1Y2M3DT4H", "1-2", "5", "@ 1 hour ago", "x", *fields, f"{rng.choice(fields[:5])} {rng.choice(fields[5:])}"])


def make_text(rng: random.Random) -> str:
    pieces = ["a", "B", "'", '"', "\\", "\n", " ", "é", "😀", "$1", "?", "--", "1.50", "NULL", "{", ",", "\\x41"]
    return "".join(rng.choices(pieces, k=rng.randrange(4)))


def make_bytes(rng: random.Random) -> str:
    edges = ["", "abc", "é", "\\\\", "\\000\\377", "\\x", "\\x4", "\\x41 42", "\\9"]
    return rng.choice(edges) if rng.random() < 0.5 else "\\x" + rng.randbytes(rng.randrange(4)).hex()


def make_uuid(rng: random.Random) -> str:
    digits = rng.choice(["0" * 32, "F" * 32, rng.randbytes(16).hex()])
    return rng.choice([digits, f"{{{digits}}}", f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}", digits[1:]])


def make_array(element: Callable[[random.Random], str]) -> Callable[[random.Random], str]:
    def quote(text: str) -> str:
        return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'

    return lambda rng: "{" + ",".join("NULL" if rng.random() < 0.2 else quote(element(rng)) for _ in range(rng.randrange(3))) + "}"


@dataclass(frozen=True)
class Type:
    name: str
    oid: int
    make: Callable[[random.Random], str]
    is_number: bool = False


COLUMNS = [
    Type("boolean", 16, lambda rng: rng.choice(["t", "FALSE", "yes", " off ", "1", "o", "2"])),
    Type("integer", 23, make_integer(32), is_number=True),
    Type("bigint", 20, make_integer(64), is_number=True),
    Type("real", 700, make_float, is_number=True),
    Type("double precision", 701, make_float, is_number=True),
    Type("numeric(10,2)", 1700, make_decimal, is_number=True),
    Type("numeric(38,20)", 1700, make_decimal, is_number=True),
    Type("text", 25, make_text),
    Type("date", 1082, make_date),
    Type("time", 1083, make_clock),
    Type("timestamp", 1114, make_timestamp),
    Type("timestamptz", 1184, make_timestamp),
    Type("uuid", 2950, make_uuid),
    Type("bytea", 17, make_bytes),
    Type("integer[]", 1007, make_array(make_integer(32))),
    Type("text[]", 1009, make_array(make_text)),
]

# These types are tested only as parameters and results.
OTHERS = [
    Type("smallint", 21, make_integer(16)),
    Type("interval", 1186, make_interval),
    Type("json", 114, lambda rng: rng.choice(["null", '{"a": [1.50, 0.12345678901234567890123]}', '"é"', "[1,]", "1e400"])),
    Type("real[]", 1021, make_array(make_float)),
    Type("numeric(10,2)[]", 1231, make_array(make_decimal)),
    Type("timestamptz[]", 1185, make_array(make_timestamp)),
    Type("interval[]", 1187, make_array(make_interval)),
    Type("bytea[]", 1001, make_array(make_bytes)),
]


@dataclass
class Case:
    result_format: int
    sql: str = ""
    values: list[bytes | None] = field(default_factory=list)
    oids: list[int] = field(default_factory=list)
    formats: list[int] = field(default_factory=list)

    def add(self, value: bytes | None, oid: int, value_format: int) -> str:
        self.values.append(value)
        self.oids.append(oid)
        self.formats.append(value_format)
        return f"${len(self.values)}"

    def run(self, server: pq.abc.PGconn) -> Outcome:
        result = server.exec_params(self.sql.encode(), self.values, self.oids, self.formats, self.result_format)
        if result.status == pq.ExecStatus.FATAL_ERROR:
            return ((result.error_field(pq.DiagnosticField.SQLSTATE) or b"lost").decode(), [], [])
        columns = range(result.nfields)
        rows = [[result.get_value(row, column) for column in columns] for row in range(result.ntuples)]
        return ((result.command_status or b"").decode(), [result.ftype(column) for column in columns], rows)


class Generator:
    """Each case has at most one value that can be invalid, because the servers may notice two mistakes in another order."""

    def __init__(self, seed: int, postgres: pq.abc.PGconn) -> None:
        self.rng = random.Random(seed)
        self.postgres = postgres
        self.keys = 0
        self.stored: dict[int, list[str]] = {index: [] for index in range(len(COLUMNS))}

    def encode(self, kind: Type, text: str, cast: str = "") -> bytes | None:
        """Returns PostgreSQL's binary form of the text, or None if the text is invalid."""
        _, _, rows = Case(1, f"SELECT $1{cast}", [text.encode()], [kind.oid], [0]).run(self.postgres)
        return rows[0][0] if rows else None

    def spell(self, case: Case, kind: Type, text: str) -> str:
        """Returns the value as a literal or a parameter, with or without a type."""
        quoted = "'" + text.replace("'", "''") + "'"
        match self.rng.randrange(7):
            case 0 if kind.is_number and text.lstrip("-")[:1].isdigit() and text.replace(".", "", 1).strip("-+eE0123456789") == "":
                return f"({text})"
            case 1:
                return f"{quoted}::{kind.name}"
            case 2:
                return case.add(text.encode(), 0, 0)
            case 3:
                return case.add(text.encode(), kind.oid, 0)
            case 4 | 5 if (binary := self.encode(kind, text)) is not None:
                return case.add(binary, kind.oid, 1)
            case _:
                return quoted

    def make_valid(self, case: Case, index: int) -> str:
        kind = COLUMNS[index]
        text = kind.make(self.rng)
        if self.encode(kind, text, f"::{kind.name}") is None:
            return "NULL"
        self.stored[index].append(text)
        return self.spell(case, kind, text)

    def make_condition(self, case: Case) -> str:
        index = self.rng.randrange(len(COLUMNS))
        kind = COLUMNS[index]
        text = self.rng.choice(self.stored[index]) if self.stored[index] and self.rng.random() < 0.5 else kind.make(self.rng)
        value = self.spell(case, kind, text)
        forms = ["{c} = {v}", "{v} = {c}", "{c} <> {v}", "{c} < {v}", "{c} >= {v}", "{c} IN ({v})", "{c} BETWEEN {v} AND {c}"]
        forms += ["{c} IS NOT DISTINCT FROM {v}", "CASE {c} WHEN {v} THEN true END"]
        return self.rng.choice(forms).format(c=f"c{index}", v=value)

    def make_change(self, row_count: int) -> Case:
        case = Case(0)
        index = self.rng.randrange(len(COLUMNS))
        choice = self.rng.randrange(4) if row_count < MAX_ROWS else 3
        self.keys += 1
        if choice == 0 or row_count == 0:
            case.sql = f"INSERT INTO t VALUES ({self.keys}, {', '.join(self.make_valid(case, n) for n in range(len(COLUMNS)))})"
        elif choice == 1:
            value = self.spell(case, COLUMNS[index], COLUMNS[index].make(self.rng))
            case.sql = f"INSERT INTO t (k, c{index}) VALUES ({self.keys}, {value})"
        elif choice == 2:
            value = self.spell(case, COLUMNS[index], COLUMNS[index].make(self.rng))
            case.sql = f"UPDATE t SET c{index} = {value} WHERE k = (SELECT max(k) FROM t)"
        else:
            case.sql = f"DELETE FROM t WHERE k % 3 = {self.rng.randrange(3)} AND {self.make_condition(case)}"
        return case

    def make_query(self) -> Case:
        case = Case(self.rng.randrange(2))
        if self.rng.random() < 0.5:
            case.sql = f"SELECT k FROM t WHERE {self.make_condition(case)} ORDER BY k"
        else:
            kind = self.rng.choice(COLUMNS + OTHERS)
            case.sql = f"SELECT CAST({self.spell(case, kind, kind.make(self.rng))} AS {kind.name})"
        return case


def compare(cairn: pq.abc.PGconn, postgres: pq.abc.PGconn, count: int, seed: int) -> list[str]:
    """Returns the differences. It stops when the tables differ, because all later cases would differ too."""
    generator = Generator(seed, postgres)
    create = Case(0, f"CREATE TABLE t (k integer, {', '.join(f'c{n} {kind.name}' for n, kind in enumerate(COLUMNS))})")
    assert create.run(cairn) == create.run(postgres) == ("CREATE TABLE", [], [])
    differences: list[str] = []
    refused = row_count = 0
    for number in range(count):
        is_change = row_count == 0 or generator.rng.random() < CHANGE_SHARE
        case = generator.make_change(row_count) if is_change else generator.make_query()
        actual = case.run(cairn)
        if actual[0] == NOT_SUPPORTED:
            refused += 1
            continue
        if actual != (expected := case.run(postgres)):
            differences.append(f"{case}\n  Cairn:      {actual} {cairn.error_message!r}\n  PostgreSQL: {expected}")
        if is_change:
            scan = Case(number % 2, "SELECT * FROM t ORDER BY k")
            actual, expected = scan.run(cairn), scan.run(postgres)
            row_count = len(expected[2])
            if actual != expected:
                cells = [pair for rows in zip(actual[2], expected[2], strict=False) for pair in zip(*rows, strict=True)]
                differences.append(f"The tables differ after {case}: {actual[:2]} {[pair for pair in cells if pair[0] != pair[1]]}")
                break
    print(f"Of {number + 1} cases with the seed {seed}, {len(differences)} differ and {refused} are not supported.")
    assert refused <= count // 10, "Too many cases are not supported."
    return differences


def main() -> None:
    count, seed = int(sys.argv[1]), int(sys.argv[2])
    with (
        tempfile.TemporaryDirectory() as folder,
        start_node(workspace := Workspace(Path(folder))) as node,
        start_postgres(workspace) as postgres_url,
        psycopg.connect(node.postgres_url, autocommit=True) as cairn,
        psycopg.connect(postgres_url, autocommit=True) as postgres,
    ):
        differences = compare(cairn.pgconn, postgres.pgconn, count, seed)
    assert not differences, "\n".join(differences[:MAX_REPORTED])


if __name__ == "__main__":
    main()
