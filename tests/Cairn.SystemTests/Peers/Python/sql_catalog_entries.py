"""Reads the functions, operators, casts and types of a real PostgreSQL, and has the edge values for them."""

import textwrap
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from sql_comparison import Connection
from sql_grammar import TYPES, WORDS

DOCUMENTS = ['{"a": 1, "b": {"c": [1.50, null]}}', '{"b":2,"a":"x","a":"y"}', '[1, "a", [2]]', "[]", '"a"', "1.5", "true", "null"]
SHORT_NAMES = {
    "bool": "b", "int2": "i2", "int4": "i4", "int8": "i8", "float4": "f4", "float8": "f8", "text": "s", "varchar": "s",
    "name": "s", "bpchar": "s", "bytea": "y", "time": "t", "uuid": "u", "interval": "iv", "_int4": "ai", "_text": "as",
}  # fmt: skip
VALUES = {name: TYPES[short].values for name, short in SHORT_NAMES.items()} | {
    "numeric": TYPES["n"].values,
    "date": [*TYPES["d"].values, "infinity", "0044-03-15 BC"],
    "timestamp": [*TYPES["ts"].values, "-infinity", "0044-03-15 10:00 BC"],
    "timestamptz": [*TYPES["tz"].values, "infinity"],
    "timetz": ["00:00:00+00", "12:30:45.5+02", "10:30:45.5+00", "23:59-09:30"],
    "json": DOCUMENTS,
    "jsonb": DOCUMENTS,
    "oid": ["0", "1", "2147483647"],
    "char": ["a", "Z"],
    "bit": ["0", "101", "0000000011", "1111111111", "110011001100"],
    "_numeric": ["{}", "{1.5,NULL,-2.5}"],
    "_float8": ["{0.5}", "{0,0.25,1}", "{0.5,NULL}"],
    "_date": ["{}", "{2024-01-31,NULL}"],
}
SMALL = WORDS["small"]
UNITS = sorted({*WORDS["unit"], *WORDS["field"], "timezone", "julian"})
PATTERNS = [pattern.strip("'") for pattern in WORDS["regex"][:-1]] + ["", ",", "l*"]
ZONES = ["UTC", "Europe/London", "PST", "+03"]
FLAGS = ["i", "g", ""]

# Most values of the type would be invalid, or need gigabytes, for these arguments. A key is a name and a position.
ARGUMENTS = {
    **{(name, 0): UNITS for name in ("date_part", "date_trunc", "extract")},
    # PostgreSQL 16.14 overflows for the smallest integer, and contradicts its manual. IntegerLimitTests has that value.
    ("right", 1): [*SMALL, "-7", "1000", "2147483647", "-2147483647"],
    **{(name, 1): SMALL for name in ("repeat", "lpad", "rpad", "round", "trunc", "lag", "lead", "nth_value")},
    **{(name, 1): SMALL for name in ("array_length", "array_lower", "array_upper", "generate_subscripts")},
    **{(name, 1): ["hex", "base64", "escape"] for name in ("encode", "decode")},
    **{(f"regexp_{name}", 1): PATTERNS for name in ("like", "match", "replace", "split_to_array", "split_to_table")},
    **{(f"regexp_{name}", 2): FLAGS for name in ("like", "match", "split_to_array", "split_to_table")},
    **{(f"percentile_{name}", 0): ["0", "0.25", "0.5", "0.9", "1", "-0.5"] for name in ("cont", "disc")},
    **{(f"make_{name}", index): ["1", "2", "12", "0", "3", "-1", "10"] for index in range(7)
       for name in ("date", "time", "timestamp", "timestamptz", "interval")},
    ("regexp_replace", 3): FLAGS,
    ("set_bit", 2): ["0", "1", "2"],
    ("factorial", 0): [*SMALL, "20", "33", "40"],
    ("date_trunc", 2): ZONES,
    ("to_char", 1): [template.strip("'") for template in WORDS["template"]],
}  # fmt: skip
SERIES = {
    **dict.fromkeys(("int4", "int8", "numeric"), SMALL),
    **dict.fromkeys(("timestamp", "timestamptz"), TYPES["ts"].values[:3]),
    "interval": ["0", "1 mon", "-10 days", "200 hours"],
}
ELEMENTS = ("any", "anyelement", "anynonarray", "anycompatible", "anycompatiblenonarray")
ARRAYS = ("anyarray", "anycompatiblearray")

FUNCTIONS = """
SELECT proname, ARRAY(SELECT typname FROM unnest(proargtypes) WITH ORDINALITY a(o, n) JOIN pg_type t ON t.oid = o ORDER BY n),
  pronargdefaults, (SELECT typname FROM pg_type WHERE oid = provariadic),
  CASE WHEN aggkind <> 'n' THEN 'ordered' WHEN prokind = 'a' THEN 'aggregate' WHEN prokind = 'w' THEN 'window'
    WHEN proretset THEN 'set' ELSE 'function' END
FROM pg_proc p LEFT JOIN pg_aggregate ON aggfnoid = p.oid WHERE pronamespace = 'pg_catalog'::regnamespace
UNION ALL
SELECT oprname, array_remove(ARRAY[l.typname, r.typname], NULL), 0, NULL, 'operator'
FROM pg_operator LEFT JOIN pg_type l ON l.oid = oprleft JOIN pg_type r ON r.oid = oprright
UNION ALL
SELECT t.typname, ARRAY[s.typname], 0, NULL, 'cast'
FROM pg_cast JOIN pg_type s ON s.oid = castsource JOIN pg_type t ON t.oid = casttarget
ORDER BY 1, 2, 5
"""
TYPE_NAMES = """
SELECT typname FROM pg_type WHERE typnamespace = 'pg_catalog'::regnamespace AND typtype <> 'c' AND typname !~ '^_' ORDER BY 1
"""


@dataclass(frozen=True)
class Entry:
    """The name of a cast is that of its result type."""

    name: str
    types: list[str]
    default_count: int
    variadic: str | None
    form: str

    def __str__(self) -> str:
        return f"{self.form} {self.name}({', '.join(self.types)})"

    def list_variants(self) -> Iterator["Entry"]:
        """Yields the entry for each number of arguments, and with several types in the place of a polymorphic one."""
        types = [*self.types[:-1], self.variadic, self.variadic] if self.variadic else self.types
        for element in ("int4", "text", "numeric", "date") if {*types} & {*ELEMENTS, *ARRAYS} else ("",):
            actual = [element if name in ELEMENTS else f"_{element}" if name in ARRAYS else name for name in types]
            for omitted in range(self.default_count + 1):
                yield replace(self, types=actual[: len(actual) - omitted])

    def list_values(self, index: int) -> list[str]:
        kind = self.types[index]
        if self.name == "generate_series":
            return SERIES.get(kind, ZONES)
        if self.form in ("aggregate", "ordered") and kind.startswith("float") and (self.name, index) not in ARGUMENTS:
            return ["0", "1", "-1.5", "0.25", "2.5", "7", "100", "NaN", "Infinity"]
        if self.name == "timezone" and kind == "text":
            return ZONES
        if kind.startswith("_"):
            return VALUES.get(kind, [])
        return ARGUMENTS.get((self.name, index), VALUES[kind]) if kind in VALUES else []

    def write(self, arguments: list[str]) -> str:
        match self.form:
            case "cast":
                return f"CAST({arguments[0]} AS {write_type(self.name)})"
            case "operator":
                return " ".join([*arguments[:-1], self.name, arguments[-1]])
            case "ordered":
                return f"{self.name}({', '.join(arguments[:-1])}) WITHIN GROUP (ORDER BY {arguments[-1]})"
            case "aggregate":
                return f"{self.name}({', '.join(arguments) or '*'})"
            case "window":
                return f"{self.name}({', '.join(arguments)}) OVER (ORDER BY k)"
        return f'"{self.name}"({", ".join(arguments)})'


def write_type(name: str) -> str:
    if name.startswith("_"):
        return f"{write_type(name[1:])}[]"
    return {"char": '"char"', "any": '"any"', "bit": "bit(10)", "numeric": "numeric(12,3)"}.get(name, name)


def read_entries(postgres: Connection) -> list[Entry]:
    rows: list[Any] = postgres.execute(FUNCTIONS).fetchall()
    # PostgreSQL casts any type from and to text without an entry in pg_cast.
    casts = [Entry(name, ["text"], 0, None, "cast") for name in read_types(postgres)]
    casts += [Entry("text", [name], 0, None, "cast") for name in VALUES]
    return [Entry(*row) for row in rows] + casts


def read_types(postgres: Connection) -> list[str]:
    return [str(name) for (name,) in postgres.execute(TYPE_NAMES)]


def write_listing(postgres: Connection) -> str:
    """Returns the text of PostgresCatalog.txt, whose format PostgresCatalog.cs describes."""
    variants: dict[str, set[str]] = defaultdict(set)
    for entry in read_entries(postgres):
        types = [*entry.types[:-1], entry.variadic] if entry.variadic else entry.types
        types = ["any" if name in ELEMENTS else "array" if name in ARRAYS or name[0] == "_" else name for name in types]
        types = [name if name in (*VALUES, "any", "array", "record") else "reg" if name[:3] == "reg" else "?" for name in types]
        for omitted in range(entry.default_count + 1) if entry.form != "cast" else ():
            variants[entry.name].add(",".join(types[: len(types) - omitted]) + (",..." if entry.variadic and not omitted else ""))
    words = read_types(postgres) + [f"{name}({types})" for name, known in variants.items() for types in sorted(known)]
    return textwrap.fill(" ".join(words), 120, break_long_words=False, break_on_hyphens=False) + "\n"
