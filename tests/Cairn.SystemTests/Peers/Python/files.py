"""Compares SQL on random files with PyArrow's reading of them, with and without pruning.

Each set of files has awkward values and differing schemas. It is a glob of Parquet, CSV or JSON objects, a table that
PyIceberg wrote, or a table into which Parquet files were imported. Cairn must return each stored value, or warn about the
change, or refuse the column. A case is one query on one column. It runs once where statistics can prune, once on a full
scan, and once in Python. Only a column whose files disagree about its type, or which comes from text, may be refused.

PyArrow cannot read the exact numbers of JSON, so those files are compared with the text that was written. The test does
not cover delete files or damaged files. To repeat a failure, pass the seed that it prints, and --cases 1.
"""

import argparse
import operator
import random
import tempfile
from collections import Counter
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path

from file_sources import Column, RefusalError, Source, Store, create_source
from file_values import Moment, Value, is_same, order_of, read_cell, spell, write_literal
from servers import Workspace
from sql_servers import start_node

# CSV and JSON have no statistics, so further queries on one of their columns would add little.
CASES_PER_COLUMN = {"parquet": 24, "iceberg": 16, "import": 12, "csv": 2, "json": 2}
MAX_REFUSED_SHARE = 0.25
COMPARISONS = {"=": operator.eq, "<>": operator.ne, "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


@dataclass
class Case:
    # The query selects k. It has placeholders for the source and for the column.
    template: str
    expected: list[int]

    def write(self, source: str, column: str) -> str:
        return self.template.replace("@source", source).replace("@column", column)


def choose_case(chance: random.Random, read: list[Value], sql_type: str) -> Case:
    present = {row: order_of(value) for row, value in enumerate(read) if value is not None}
    form = chance.choices(["null", "compare", "between", "in", "join", "extreme", "top"], [1, 12, 2, 2, 1, 1, 1])[0]
    select = "SELECT k FROM @source WHERE @column"
    if form == "null" or not present:
        return Case(f"{select} IS NULL", [row for row in range(len(read)) if row not in present])
    constants = [read[row] for row in chance.choices(list(present), k=2)]
    if sql_type in ("FLOAT", "DOUBLE") and chance.random() < 0.5:
        constants[0] = chance.choice([0.0, -0.0, float("nan"), 5.0])
    first, second = (order_of(constant) for constant in constants)
    literals = [write_literal(constant, sql_type) for constant in constants]
    if form == "compare":
        sign = chance.choice([*COMPARISONS, "=", "="])
        return Case(f"{select} {sign} {literals[0]}", [row for row, key in present.items() if COMPARISONS[sign](key, first)])
    if form == "between":
        return Case(f"{select} BETWEEN {' AND '.join(literals)}", [row for row, key in present.items() if first <= key <= second])
    if form == "in":
        return Case(f"{select} IN ({', '.join(literals)})", [row for row, key in present.items() if key in (first, second)])
    if form == "join":
        return Case(f"{select} IN (SELECT unnest([{literals[0]}]))", [row for row, key in present.items() if key == first])
    if form == "extreme":
        function = chance.choice([min, max])
        extreme = function(present.values())
        return Case(f"{select} = (SELECT {function.__name__}(@column) FROM @source)", [row for row in present if present[row] == extreme])
    is_descending = chance.random() < 0.5
    ranked = sorted(present, key=present.__getitem__, reverse=is_descending)
    return Case(f"{select} IS NOT NULL ORDER BY @column {'DESC' if is_descending else ''}, k LIMIT 2", sorted(ranked[:2]))


def is_explained(stored: Value, read: Value, column: Column, warnings: list[str]) -> bool:
    """Whether a warning announces this change, or the manual describes it."""
    own = " ".join(warning for warning in warnings if f"column {column.name}" in warning)
    if isinstance(stored, Moment) and isinstance(read, Moment | str):
        moment = Moment.parse(read) if isinstance(read, str) else read
        return "cut off" in own and abs(stored.nanoseconds - moment.nanoseconds) < 1000
    if read is None:
        return any("_rest" in warning for warning in warnings)
    if isinstance(stored, Decimal) and isinstance(read, float) and read == float(stored) and 0 < abs(read) < float("inf"):
        # A writer of text spells a double with up to 17 digits, or with as many correct digits as it likes.
        digits = len(stored.as_tuple().digits)
        if (stored != stored.to_integral_value() and digits <= 17) or Decimal(f"{read:.{digits - 1}e}") == stored:
            return True
    return "rounded" in own or "Base64" in own


def is_same_float(stored: Value, read: Value, source: Source) -> bool:
    """An import converts between floats and other numbers by their shortest text."""
    if source.kind != "import" or not isinstance(stored, int | float | Decimal) or not isinstance(read, float | Decimal):
        return False
    return bool(spell(stored) & spell(read))


def check_column(chance: random.Random, store: Store, source: Source, column: Column) -> bool:
    """Returns False if Cairn refuses the column."""
    try:
        page = store.query(f"SELECT {column.sql} AS v FROM {source.sql} ORDER BY k")
    except RefusalError as refusal:
        if not column.may_be_refused or "The value '" not in str(refusal).replace("\\u0027", "'"):
            raise
        return False
    sql_type = page["columns"][0]["type"]
    read = [read_cell(cell, sql_type) for (cell,) in page["rows"]]
    warnings = source.warnings + page.get("warnings", [])
    for row, (stored, value) in enumerate(zip(column.stored, read, strict=True)):
        if not (is_same(stored, value) or is_same_float(stored, value, source) or is_explained(stored, value, column, warnings)):
            raise AssertionError(f"Row {row} of {column.sql} holds {stored!r}, but Cairn reads {value!r} ({sql_type}). {warnings}")

    cases = [choose_case(chance, read, sql_type) for _ in range(CASES_PER_COLUMN[source.kind])]
    queries = [case.write(source.sql, column.sql) for case in cases]
    if source.kind in ("import", "iceberg"):
        # Cairn reads a table in full if a statement names it twice, so each query needs its own statement.
        pruned = [run_queries(store, "", [query])[0] for query in queries]
    elif column.shape == "plain" and sql_type.endswith(("INT", "INTEGER", "VARCHAR", "TIMESTAMP", "ZONE")):
        pruned = run_queries(store, "", queries)
    else:
        # Only DuckDB prunes by such a column. It can do so through one shared view, which is much faster to define.
        shared = f"WITH shared AS NOT MATERIALIZED (SELECT k, {column.name} FROM {source.sql})"
        pruned = run_queries(store, shared, [case.write("shared", column.sql) for case in cases])

    # The optimizer knows nothing about the result of greatest, not even its bounds.
    scan = f"WITH scan AS MATERIALIZED (SELECT k, greatest({column.sql}, {column.sql}) AS v FROM {source.sql})"
    scanned = run_queries(store, scan, [case.write("scan", "v") for case in cases])
    for case, query, with_pruning, without in zip(cases, queries, pruned, scanned, strict=True):
        if not case.expected == with_pruning == without:
            raise AssertionError(f"{query}\nExpected {case.expected}, but got {with_pruning}, and {without} without pruning.\n{read}")
    return True


def run_queries(store: Store, prefix: str, queries: list[str]) -> list[list[int]]:
    """Runs the queries as one statement, and returns the sorted row numbers of each."""
    union = " UNION ALL ".join(f"SELECT {index} AS query, k FROM ({query})" for index, query in enumerate(queries))
    results: list[list[int]] = [[] for _ in queries]
    for index, row in store.query(f"{prefix} {union}")["rows"]:
        results[int(index)].append(int(row))
    return [sorted(rows) for rows in results]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cases", type=int, default=20_000, help="the number of cases that must agree")
    parser.add_argument("--seed", type=int, default=1, help="the seed of the first set of files")
    options = parser.parse_args()
    agreed: Counter[str] = Counter()
    refused = 0
    seed = options.seed
    with tempfile.TemporaryDirectory() as folder, start_node(Workspace(Path(folder))) as node:
        store = Store(node)
        while agreed.total() < options.cases:
            chance = random.Random(seed)
            try:
                source = create_source(chance, store, f"set{seed}")
                for column in source.columns:
                    if check_column(chance, store, source, column):
                        agreed[source.kind] += CASES_PER_COLUMN[source.kind]
                    else:
                        refused += CASES_PER_COLUMN[source.kind]
            except BaseException as failure:
                failure.add_note(f"The seed is {seed}. Before it, {agreed.total()} cases agreed and {refused} were refused.")
                raise
            seed += 1
    print(f"{seed - options.seed} sets of files: {dict(agreed)} agreed, and {refused} further cases were refused")
    if refused > MAX_REFUSED_SHARE * (refused + agreed.total()):
        raise AssertionError("Too many cases were refused.")
    print(f"{options.cases} cases without a difference")


if __name__ == "__main__":
    main()
