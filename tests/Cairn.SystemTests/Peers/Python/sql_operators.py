"""Writes random sequences of operators without parentheses, for the comparison with PostgreSQL.

The types of the forms only make it likely that a sequence is valid. PostgreSQL decides how it is grouped, and a
sequence that PostgreSQL refuses is no case.
"""

import random
import re
from collections.abc import Callable

TABLE = """operands (k integer, i integer, n integer, f float8, s text, zone text, p boolean, q boolean, doc jsonb,
    list integer[], t timestamp)"""

ROWS = """
    (0, 1, 2, 4, 'a', 'UTC', true, false, '{"a": {"a": "b", "b": 1}, "b": "a", "ab": [1, 2]}', '{1,2}', '2024-01-31'),
    (1, 2, 3, 1, 'b', 'UTC', false, false, '{"a": "a", "b": {"a": true}}', '{3}', '2024-02-29 12:00'),
    (2, 3, 1, 16, 'ab', 'UTC', true, true, '[[1, "a"], "b", {"a": 3}, 2]', '{2,1,3}', '1999-12-31 23:00'),
    (3, 5, 7, 64, '1', 'UTC', false, true, '{"1": "ab", "b": "b"}', '{7}', '2000-01-01'),
    (4, NULL, 2, NULL, NULL, 'UTC', NULL, true, NULL, NULL, NULL)"""

# The letters stand for boolean, integer, float, text, JSON, array and timestamp.
OPERANDS = {
    "B": "p;q;true;false;operands.p",
    "I": "i;n;1;2;3;list[1];length(s)",
    "F": "f;2::float8;f::double precision",
    "S": "s;'a';'b';text 'a';lower(s);s::character varying",
    "J": 'doc;doc;operands.doc;"doc";coalesce(doc, doc)',
    "A": "list;ARRAY[1, 2];ARRAY[n]",
    "T": "t;timestamp without time zone '2024-02-01'",
}

# These forms also have PostgreSQL's values in DuckDB's dialect.
PORTABLE = {
    "B": """{B} AND {B};{B} OR {B};NOT {B};{B} = {B};{B} < {B};{I} = {I};{I} <> {I};{I} != {I};{I} < {I};{I} <= {I}
        {I} > {I};{I} >= {I};{S} = {S};{S} <> {S};{B} IS TRUE;{B} IS NOT FALSE;{B} IS UNKNOWN;{S} IS NULL
        {J} IS NOT NULL;{B} ISNULL;{I} NOTNULL;{B} IS DISTINCT FROM {B};{S} IS NOT DISTINCT FROM {S}
        {I} BETWEEN {I} AND {I};{B} NOT BETWEEN {B} AND {B};{S} IN ('a', {S});{I} NOT IN (1, 3);{B} IN (p, false)
        {S} LIKE {S};{S} NOT ILIKE {S};{S} LIKE {S} ESCAPE '!';{S} ~~ {S};{S} !~~* {S};{S} ^@ {S}""",
    "I": "{I} + {I};{I} - {I};{I} * {I};{I} % {I};- {I};+ {I};@ {I};~ {I};{I} & {I};{I} | {I}",
    "S": "{S} || {S};{J} ->> 'a';{J} ->> 'b';{J} ->> 1;CASE WHEN {B} THEN {S} ELSE {S} END",
    "J": "{J} -> 'a';{J} -> 'b';{J} -> 1;CASE {B} WHEN {B} THEN {J} END",
}

OTHERS = {
    "B": """{S} ~ 'a';{S} !~ s;{S} ~* 'A';{S} !~* s;{S} !~~ {S};{S} ~~* {S};{S} SIMILAR TO s;{S} NOT SIMILAR TO 'a%'
        {S} BETWEEN {S} AND {S};{J} @> {J};{J} <@ {J};{J} ? {S};{J} ?| ARRAY['a', 'b'];{J} ?& ARRAY['a', 'b'];{J} = {J}
        {A} @> {A};{A} <@ {A};{A} && {A};{I} = ANY ({A});{I} < ALL ({A});{F} < {F};{T} < {T};{I}::boolean
        {I} OPERATOR(pg_catalog.=) {I};{J} @? '$.a';{S} @@ {S}""",
    "I": """{I} / {I};{I} << {I};{I} >> {I};{I} # {I};{B}::integer;{I} OPERATOR(pg_catalog.*) {I}
        OPERATOR(pg_catalog.-) {I};position({S} IN {S})""",
    "F": "{F} ^ {I};{I} ^ {I};|/ {F};||/ {F};- {F};{F} * {F};{F} / {I};{F} - {F};@ {F}",
    "S": """{J} ->> {S};{J} ->> {I};{J} #>> '{a,a}';{S} || {I};{S} || {B};{I}::text;{J}::text;{S} COLLATE "C"
        trim(BOTH {S} FROM {S})""",
    "J": "{J} -> {S};{J} -> {I};{J} #> '{a}';{J} || {J};{J} - {S};{J} #- '{a}';{J}::jsonb",
    "A": "{A} || {A};{A} || {I};{I} || {A}",
    "T": "{T} + interval '1' day;{T} - {I} * interval '1 hour';{T} AT TIME ZONE 'UTC';{T} AT TIME ZONE zone",
}

# Cairn may refuse these operators. Every other form must run.
OPTIONAL = (" # ", " #- ", " @? ", " @@ ", "{J} - ")

PLACE = re.compile(r"\{([A-Z])\}")


def split(forms: str) -> list[str]:
    return re.split(r";|\n *", forms)


class Sequences:
    def __init__(self, source: random.Random, is_refused: Callable[[str], bool], *tables: dict[str, str]) -> None:
        self.random = source
        self.forms: dict[str, list[str]] = {}
        for kind, forms in (item for table in tables for item in table.items()):
            for form in split(forms):
                if not any(symbol in form for symbol in OPTIONAL) or not is_refused(self.fill(form, 0)):
                    self.forms.setdefault(kind, []).append(form)

    def fill(self, form: str, depth: int) -> str:
        return PLACE.sub(lambda place: self.draw_operand(place[1], depth), form)

    def draw_operand(self, kind: str, depth: int) -> str:
        if depth == 0 or self.random.random() < 0.25:
            return self.random.choice(split(OPERANDS[kind]))
        return self.fill(self.random.choice(self.forms[kind]), depth - 1)

    def draw(self, kind: str | None = None) -> str:
        kind = kind or self.random.choice([*self.forms, "B", "B", "B", "S"])
        text = self.fill(self.random.choice(self.forms[kind]), self.random.randint(1, 3))

        # Operators that touch each other test the lexer. Two of them must not begin a comment.
        symbol = r"[-+*/<>=~!@#%^&|?]"
        tight = re.sub(f"(?<={symbol}) | (?={symbol})", lambda _: self.random.choice(["", "", " ", "/**/"]), text)
        return tight if self.random.random() < 0.4 and "--" not in tight else text
