"""Runs the drivers that use COPY and cursors against Cairn and PostgreSQL, and requires the same results from both.

Usage: copy_clients.py [CHECK...]
"""

import asyncio
import io
import random
import sys
import tempfile
from collections.abc import Callable, Iterator
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path
from uuid import UUID

import asyncpg
import psycopg
from servers import PROGRAMS, Workspace
from sql_servers import find_program, start_node, start_postgres

type Check = Callable[[Workspace, str], Iterator[object]]

COLUMNS = (
    'n integer, l bigint, b boolean, f real, d double precision, m numeric(20,4), "Some Text" text, x bytea, '
    "day date, t timestamp, z timestamptz, u uuid"
)
TYPES = ["int4", "int8", "bool", "float4", "float8", "numeric", "text", "bytea", "date", "timestamp", "timestamptz", "uuid"]
TEXTS = ["", "\\N", "\\.", 'a,"b"', "tab\tline\nreturn\r", "back\\slash", " é😀 ", "=1+1", "NULL", "it's|"]
OPTIONS = [
    "",
    "(FORMAT binary)",
    "(FORMAT csv, HEADER)",
    "(HEADER, DELIMITER '|', NULL 'none')",
    "(FORMAT csv, DELIMITER E'\\t', QUOTE '''', ESCAPE '\\', NULL '\\N')",
    "WITH DELIMITER AS ';' NULL AS 'NULL' CSV HEADER QUOTE AS '|'",
]


def create_rows(count: int) -> list[tuple[object, ...]]:
    chance = random.Random(60)
    rows: list[tuple[object, ...]] = []
    for number in range(count):
        moment = datetime(chance.randint(1700, 2200), 2, 28, chance.randrange(24), 59, 1, chance.choice([0, 500000, 999999]))
        values = [
            chance.choice([-(2**63), 2**63 - 1, chance.getrandbits(40)]),
            chance.random() < 0.5,
            chance.choice([0.5, -1.25, float("inf")]),
            chance.choice([19.99, 1e-300, 1e22, -0.0, chance.random()]),
            Decimal(chance.randint(-(10**19), 10**19)).scaleb(-4),
            TEXTS[number % len(TEXTS)],
            chance.randbytes(chance.randrange(5)),
            date(chance.randint(1700, 2200), 12, 31),
            moment,
            moment.replace(tzinfo=UTC),
            UUID(int=chance.getrandbits(128)),
        ]
        rows.append((number, *[None if chance.random() < 0.1 else value for value in values]))
    return rows


def attempt(action: Callable[..., object], *arguments: object) -> object:
    try:
        return action(*arguments)
    except psycopg.Error as error:
        return error.sqlstate


def copy_out(db: psycopg.Connection, sql: str) -> bytes:
    with db.cursor().copy(sql) as copy:
        return b"".join(copy)


def copy_in(db: psycopg.Connection, sql: str, data: bytes) -> int:
    cursor = db.cursor()
    with cursor.copy(sql) as copy:
        copy.write(data)
    return cursor.rowcount


def fill_source(url: str) -> None:
    with psycopg.connect(url) as db:
        db.execute(f"CREATE TABLE source ({COLUMNS})")
        with db.cursor().copy("COPY source FROM STDIN (FORMAT binary)") as copy:
            copy.set_types(TYPES)
            for row in create_rows(300):
                copy.write_row(row)


def check_formats(_: Workspace, url: str) -> Iterator[object]:
    with psycopg.connect(url, autocommit=True) as db:
        for number, options in enumerate(OPTIONS):
            data = copy_out(db, f"COPY (SELECT * FROM source ORDER BY n) TO STDOUT {options}")
            yield from data.split(b"\n")
            db.execute(f"CREATE TABLE format{number} ({COLUMNS})")
            yield copy_in(db, f"COPY format{number} FROM STDIN {options}", data)
            assert db.execute(f"SELECT * FROM format{number} ORDER BY n").fetchall() == create_rows(300), options
        yield copy_out(db, 'COPY (SELECT n, "Some Text" FROM source ORDER BY n LIMIT 20) TO STDOUT (FORMAT csv, FORCE_QUOTE (n))')
        yield copy_out(db, 'COPY (SELECT "Some Text" FROM source ORDER BY n LIMIT 20) TO STDOUT CSV')


def check_inputs(_: Workspace, url: str) -> Iterator[object]:
    """Gives unusual and invalid input to both servers."""
    csv = "(FORMAT csv, FORCE_NOT_NULL (a), FORCE_NULL (b))"
    cases = [
        *[("a, b", "", data) for data in [b"\\101\\x41\\q\\b\t\\N\r\n\\.\r\n", b"a\\\nb\t", b"a\n", b"a\tb\tc\n", b"a\tb\nc\td\r\n"]],
        *[("a, b", "", data) for data in [b"\xff\tb\n", b"\\377\tb\n", b""]],
        *[("a, b", csv, data) for data in [b',""\n"",\n', b'x"y,""z"w, b \r', b'"a,b\n']],
        *[("a, b", "(HEADER match)", data) for data in [b"a\tb\nc\td\n", b"b\ta\n"]],
        ("a, b", "BINARY", b"PGCOPY\n"),
        *[("n", "", data) for data in [b" 7 ", b"-007", b"1.5", b"2147483648", b"1e3", b"\n"]],
        *[("m", "", data) for data in [b"1.005", b"-1.005", b"1e2", b"12345.6", b"x"]],
        *[("day", "", data) for data in [b"2023-02-29", b"2024-13-01", b"2024-2-3", b"infinity"]],
        *[("z", "", data) for data in [b"2024-01-01 10:00:00+05:30", b"2024-01-01T10:00:00Z", b"2024-01-01 10:00:00"]],
        ("a, a", "", b""),
        ("missing", "", b""),
    ]
    with psycopg.connect(url, autocommit=True) as db:
        db.execute("CREATE TABLE inputs (a text, b text, n integer, m numeric(5,2), day date, z timestamptz)")
        for columns, options, data in cases:
            yield data, attempt(copy_in, db, f"COPY inputs ({columns}) FROM STDIN {options}", data)
        yield from sorted(copy_out(db, "COPY inputs TO STDOUT").split(b"\n"))


def check_transactions(_: Workspace, url: str) -> Iterator[object]:
    with psycopg.connect(url) as db:
        db.execute("CREATE TABLE staged (n integer PRIMARY KEY)")
        yield copy_in(db, "COPY staged FROM STDIN", b"1\n2\n")
        db.commit()
        yield copy_in(db, "COPY staged FROM STDIN", b"3\n")
        yield sorted(copy_out(db, "COPY staged TO STDOUT").split())
        yield attempt(copy_in, db, "COPY staged FROM STDIN", b"4\n3\n")
        db.rollback()
        yield sorted(copy_out(db, "COPY staged TO STDOUT").split())


def check_cursors(_: Workspace, url: str) -> Iterator[object]:
    with psycopg.connect(url) as db:
        for is_binary in (False, True):
            with db.cursor("named", binary=is_binary, scrollable=True, withhold=is_binary) as cursor:
                cursor.execute("SELECT * FROM source WHERE n >= %s ORDER BY n", [5])
                yield cursor.fetchmany(3)
                cursor.scroll(-2)
                yield from cursor
        chance = random.Random(60)
        db.execute("DECLARE c SCROLL CURSOR FOR SELECT n FROM source WHERE n < 6 ORDER BY n")
        for _step in range(300):
            count = chance.randint(-8, 8)
            directions = ["NEXT", "PRIOR", "FIRST", "LAST", "ALL", "BACKWARD ALL", f"{count}", f"BACKWARD {count}"]
            sql = f"{chance.choice(['FETCH', 'MOVE'])} {chance.choice([*directions, f'ABSOLUTE {count}', f'RELATIVE {count}'])} FROM c"
            result = db.execute(sql)
            yield sql, result.statusmessage, result.description and result.fetchall()


def check_psql(workspace: Workspace, url: str) -> Iterator[object]:
    script = workspace.folder / "copy.sql"
    script.write_text(
        f"CREATE TABLE loaded ({COLUMNS});\n"
        "\\copy (SELECT * FROM source ORDER BY n) TO 'rows.csv' WITH (FORMAT csv, HEADER)\n"
        "\\copy loaded FROM 'rows.csv' CSV HEADER\n"
        "COPY loaded (n, day) FROM stdin;\n1000\t2024-02-29\n\\.\n"
        "\\copy (SELECT * FROM loaded ORDER BY n) TO stdout\n"
        "\\set FETCH_COUNT 7\nSELECT n FROM loaded ORDER BY n LIMIT 20;\n"
    )
    yield from workspace.run([PROGRAMS / "psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", script, url]).splitlines()


def check_asyncpg(_: Workspace, url: str) -> Iterator[object]:
    async def run() -> list[object]:
        db = await asyncpg.connect(url)
        await db.execute(f"CREATE TABLE records ({COLUMNS})")
        seen: list[object] = [await db.copy_records_to_table("records", records=create_rows(50))]
        seen += [tuple(row) for row in await db.fetch("SELECT * FROM records WHERE n = ANY($1) ORDER BY n", [1, 2, 3])]
        async with db.transaction():
            seen += [tuple(row) async for row in db.cursor("SELECT * FROM records ORDER BY n", prefetch=7)]
            cursor = await db.cursor("SELECT n FROM records WHERE n > $1 ORDER BY n", 3)
            seen += [await cursor.forward(10), tuple(await cursor.fetchrow())]
        output = io.BytesIO()
        query = "SELECT * FROM records WHERE n < $1 ORDER BY n"
        seen.append(await db.copy_from_query(query, 20, output=output, format="csv", header=True, force_quote=["Some Text"]))
        seen.append(await db.copy_to_table("records", source=io.BytesIO(output.getvalue()), format="csv", header=True))
        await db.close()
        return seen + list(output.getvalue().split(b"\n"))

    yield from asyncio.run(run())


def check_adbc(workspace: Workspace, url: str) -> Iterator[object]:
    yield from workspace.run([find_program("adbc", "python"), "-B", Path(__file__).with_name("copy_adbc.py"), url]).splitlines()


def check_connectorx(workspace: Workspace, url: str) -> Iterator[object]:
    script = Path(__file__).with_name("copy_connectorx.py")
    yield from workspace.run([find_program("connectorx", "python"), "-B", script, url]).splitlines()


def compare(check: Check, workspace: Workspace, cairn: str, postgres: str) -> bool:
    expected = [repr(item) for item in check(workspace, postgres)]
    actual = [repr(item) for item in check(workspace, cairn)]
    differences = [(ours, theirs) for ours, theirs in zip(actual, expected, strict=False) if ours != theirs]
    for ours, theirs in differences[:8]:
        print(f"  Cairn:      {ours[:600]}\n  PostgreSQL: {theirs[:600]}")
    print(f"{check.__name__}: {len(actual)} of {len(expected)} results, {len(differences)} different", flush=True)
    return actual == expected


CHECKS = [check_formats, check_inputs, check_transactions, check_cursors, check_psql, check_asyncpg, check_adbc, check_connectorx]


def main() -> None:
    chosen = [check for check in CHECKS if check.__name__.removeprefix("check_") in sys.argv[1:]] or CHECKS
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        with start_node(workspace) as node, start_postgres(workspace) as postgres:
            fill_source(node.postgres_url)
            fill_source(postgres)
            results = [compare(check, workspace, node.postgres_url, postgres) for check in chosen]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
