"""Runs the queries of sql_clauses.txt on Cairn and on PostgreSQL. DuckDB alone gives most of them another meaning.

A query must give the same names, types and rows, or 0A000 if it is in the section "refused". The order of the rows
counts only if the outermost query has ORDER BY.
"""

import re
import sys
import tempfile
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

import psycopg
from servers import Workspace
from sql_comparison import NOT_SUPPORTED, Outcome, run
from sql_servers import start_node, start_postgres


def is_sorted(statement: str) -> bool:
    outer = re.sub(r"\([^()]*\)", "", statement)
    return "ORDER BY" in outer if outer == statement else is_sorted(outer)


def summarize(outcome: Outcome, statement: str) -> object:
    rows = list(zip(*(column.values for column in outcome.columns), strict=True))
    header = [(column.name, column.oid) for column in outcome.columns]
    return outcome.state, header, rows if is_sorted(statement) else Counter(rows)


def main() -> int:
    section = ""
    verdicts: Counter[bool] = Counter()
    with ExitStack() as stack:
        workspace = Workspace(Path(stack.enter_context(tempfile.TemporaryDirectory())))
        urls = [stack.enter_context(start_node(workspace)).postgres_url, stack.enter_context(start_postgres(workspace))]
        servers = [stack.enter_context(psycopg.connect(url, autocommit=True)) for url in urls]
        for line in filter(None, Path(__file__).with_suffix(".txt").read_text().splitlines()):
            if line.startswith("["):
                section = line.strip("[]")
                continue
            actual, expected = (run(server, line) for server in servers)
            is_equal = summarize(actual, line) == summarize(expected, line)
            is_right = not expected.state and (actual.state == NOT_SUPPORTED if section == "refused" else is_equal)
            verdicts[is_right] += 1
            if not is_right:
                print(f"{line}\n  PostgreSQL: {expected}\n  Cairn:      {actual}")
    print(f"{verdicts[True]} statements are as expected, {verdicts[False]} different")
    return int(verdicts[False] > 0)


if __name__ == "__main__":
    sys.exit(main())
