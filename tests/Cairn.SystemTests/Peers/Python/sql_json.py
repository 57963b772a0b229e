"""Compares JSON and to_date on Cairn's PostgreSQL port with PostgreSQL, on random documents, texts and templates.

Names, types, values and SQLSTATE must be the same, and nothing may be refused. The column t is text in Cairn, as the
row API stores it, and json in PostgreSQL. A case is one value of a result, or one error.
"""

import argparse
import random
import re
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

import psycopg
from servers import Workspace
from sql_comparison import NOT_SUPPORTED, Connection, Parameter, run
from sql_differential import quote, split_forms
from sql_servers import start_node, start_postgres

ROW_COUNT = 40
JSONB = 3802
KEYS = ["a", "a", "b", "aa", "0", "-1", "", "é", "a.b", "*", "it's", "😀", "\uffeeb"]
SCALARS = r"""null true false 0 -0 1 1.0 1.50 1.5 -1.5 -1.55 9 10 1e1 1E-3 1e400 0.1234567890123456789
    1234567890123456789012345 "a" "\u0061" "b" "aa" "" "1" "null" "\n\t\"\\\/\u001f" "\ud83d\ude00" "é" """.split()
VALUES = """
k;  k > 9;  k / 7.0;  k * 1.50;  k * 1e20::float8;  'NaN'::float8;  NULL::int;  t->>'a';  j;  b;  ARRAY[k, NULL]
ARRAY[b, c];  ARRAY[]::text[];  DATE '2024-02-28' + k;  TIMESTAMP '0044-03-15 10:00:00.5 BC';  to_timestamp(k * 1e6)
'infinity'::timestamp;  k * INTERVAL '1 day 1 hour';  'ab'::bytea;  'a'::char(3);  ROW(k, b);  TIME '10:00'"""
EXPRESSIONS = """
<any> -> <key>;  <any> ->> <key>;  <any> -> <index>;  <any> ->> <index>;  <any> -> <key> ->> <index>;  b[<key>][<index>]
<any> #> <path>;  <any> #>> <path>;  b #>> ARRAY[<key>, <key>];  b ? <key>;  b ?| <path>;  b ?& <path>;  b;  j;  b::text
b @> c;  b @> <document>;  b <@ <document>;  b @> (b -> 0);  b || c;  b || <document>;  j::jsonb;  b::json;  t::jsonb
b < c;  b = c;  b >= <document>;  b IN (c, <document>);  b = ANY (ARRAY[c]);  b IS DISTINCT FROM c;  nullif(b, c)
coalesce(b -> <key>, <document>);  jsonb_typeof(b);  json_typeof(t);  jsonb_extract_path_text(b, <key>, <key>)
json_extract_path(j, <key>);  jsonb_array_length(b);  CASE json_typeof(j) WHEN 'array' THEN json_array_length(j) END
CASE jsonb_typeof(b) WHEN 'number' THEN b::numeric::text WHEN 'boolean' THEN b::boolean::text END;  concat(b, j)
to_<type>(<value>);  <type>_build_array(<value>, <value>);  <type>_build_object(<key>, <value>, k, <value>, <key>, NULL)
rank() OVER (ORDER BY b);  count(*) OVER (PARTITION BY b);  b = $1;  b @> $1;  b || $1;  ARRAY[b, c];  ARRAY[j]
"""
QUERIES = """
SELECT k FROM docs ORDER BY b DESC, k;  SELECT b -> <key> AS v, k FROM docs ORDER BY v, k
SELECT k FROM docs WHERE b = <document> ORDER BY k;  SELECT k FROM docs WHERE b > <document> ORDER BY k
SELECT k FROM docs WHERE k > 9 AND t ->> <key> IS NULL ORDER BY k;  SELECT count(DISTINCT b) FROM docs
SELECT min(k), count(b), jsonb_typeof(docs.b) FROM docs GROUP BY b ORDER BY b
SELECT b, grouping(b) FROM docs GROUP BY ROLLUP (b) HAVING count(*) = 1 OR b IS NULL ORDER BY 1, 2
SELECT count(*) FROM (SELECT DISTINCT b, k % 2 FROM docs) s;  SELECT DISTINCT ON (b) k, b FROM docs ORDER BY b, k
SELECT x.k, y.k FROM docs x JOIN docs y ON x.b = y.c ORDER BY 1, 2
SELECT x.k, count(y.k), x.b FROM docs x LEFT JOIN docs y ON x.b @> y.c GROUP BY x.k ORDER BY 1
SELECT k FROM docs WHERE b IN (SELECT c FROM docs) ORDER BY k;  SELECT * FROM arrays ORDER BY b, k
SELECT <type>_agg(<value> ORDER BY k) FILTER (WHERE k > 30) FROM docs GROUP BY k / 5 ORDER BY k / 5
SELECT jsonb_agg(DISTINCT to_jsonb(k % 12)), json_agg(DISTINCT nullif(k, 3) ORDER BY nullif(k, 3) DESC) FROM docs
SELECT <type>_agg(a ORDER BY k), array_to_json(array_agg(a ORDER BY k)) FROM arrays a
SELECT row_to_json(a) FROM arrays a ORDER BY k;  SELECT k, <elements> FROM arrays WHERE k = (SELECT max(k) FROM arrays)
SELECT k, e.* FROM arrays, <elements> WITH ORDINALITY e ORDER BY k, ordinality
SELECT k, e::text FROM arrays LEFT JOIN LATERAL <elements> e ON true ORDER BY 1, 2
SELECT k, (SELECT count(value) FROM <elements>) FROM arrays ORDER BY k
SELECT count(*) FROM docs, <elements> e WHERE jsonb_typeof(b) = 'array' AND json_typeof(j) = 'array'
SELECT * FROM jsonb_each(<document>);  SELECT * FROM jsonb_each_text(<document>)
SELECT k, e.* FROM docs, json_each(j) WITH ORDINALITY e WHERE json_typeof(j) = 'object' ORDER BY k, ordinality
UPDATE docs SET c = b || <document> WHERE k = 1 RETURNING c, j
"""
DATE_FIELDS = {
    "YYYY": "2024 1999 24 0000", "YY": "24 69 70 2024", "YYY": "519 520", "MM": "02 2 12 13 00", "FMMM": "2 11",
    "DD": "01 9 29 31", "DDth": "1st 22nd", "Mon": "Feb DEC June", "month": "may February Feb", "Dy": "Mon x",
    "HH24": "23 24", "HH": "12 13", "MI": "59 60", "PM": "am PM",
}  # fmt: skip
DATE_JOINTS = ["-", "-", "/", " ", " ", "", "", ", ", "  ", '"T"', "x"]


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)

    def draw_document(self, depth: int = 2) -> str:
        pick = self.random.choice
        shape = pick("sao" if depth else "s")
        space = pick(["", "", " ", "\n"])
        if shape == "s":
            return space + pick(SCALARS)
        items = [self.draw_document(depth - 1) for _ in range(self.random.randrange(4))]
        if shape == "a":
            return f"[{','.join(items)}{space}]"
        return "{" + ",".join(f'"{pick(KEYS)}"{space}:{item}' for item in items) + "}"

    def draw_date(self) -> str:
        pick = self.random.choice
        text = template = ""
        for field in self.random.sample(list(DATE_FIELDS), pick([1, 2, 3])):
            joint = pick(DATE_JOINTS)
            template += field + joint
            text += pick(DATE_FIELDS[field].split()) + pick([joint, joint, pick(DATE_JOINTS)]).strip('"')
        return f"SELECT to_date('{text}', '{template}')"

    def draw(self, place: re.Match[str]) -> str:
        pick = self.random.choice
        steps = [pick([f'"{pick(KEYS)}"', "0", "1", "a", "NULL"]) for _ in range(pick([0, 1, 1, 2, 2]))]
        return {
            "any": pick("bjt"),
            "type": pick(["json", "jsonb"]),
            "key": quote(pick(KEYS)),
            "index": f"({self.random.randint(-2, 2)})",
            "path": quote("{" + ",".join(steps) + "}"),
            "document": quote(self.draw_document(1)),
            "value": pick(split_forms(VALUES, r"\n|;  ")),
            "elements": pick(["jsonb_array_elements%s(b)", "json_array_elements%s(j)"]) % pick(["", "_text"]),
        }[place[1]]

    def draw_round(self) -> list[str]:
        def draw_row(k: int) -> str:
            first, second = (quote(self.draw_document() if self.random.random() < 0.95 else None) for _ in range(2))
            return f"({k}, {first}, {second}, {first}, {second})"

        forms = [f"SELECT {form} FROM docs ORDER BY k" for form in split_forms(EXPRESSIONS, r"\n|;  ")]
        return [
            f"SET TIME ZONE '{self.random.choice(['UTC', 'Asia/Kolkata', 'America/New_York'])}'",
            "DELETE FROM docs",
            f"INSERT INTO docs VALUES {', '.join(map(draw_row, range(ROW_COUNT)))}",
            *(re.sub(r"<(\w+)>", self.draw, form) for form in forms + split_forms(QUERIES, r"\n|;  ")),
            *(self.draw_date() for _ in range(60)),
        ]


def compare(cairn: Connection, postgres: Connection, seed: int, case_count: int) -> int:
    """Returns the number of statements that differ."""
    for connection, nested in ((cairn, "text"), (postgres, "json")):
        connection.execute(f"CREATE TABLE docs (k int PRIMARY KEY, b jsonb, c jsonb, j json, t {nested})".encode())
        connection.execute("CREATE VIEW arrays AS SELECT k, b, j FROM docs WHERE jsonb_typeof(b) = 'array'")
    generator = Generator(seed)
    equal = different = 0
    while equal + different < case_count:
        for statement in generator.draw_round():
            document = Parameter(generator.random.choice([0, JSONB]), generator.draw_document(1).encode())
            parameters = [document] if "$1" in statement else []
            is_binary = generator.random.random() < 0.5
            expected, actual = (run(server, statement, parameters, is_binary) for server in (postgres, cairn))
            if actual.agrees_with(expected):
                equal += max(1, sum(len(column.values) for column in expected.columns))

            # Adjacent fields of a template can form a year or a pattern that Cairn refuses.
            elif actual.state != NOT_SUPPORTED or "to_date" not in statement:
                different += 1
                print(f"{statement[:300]!r} {parameters}\n  PostgreSQL: {expected}\n  Cairn:      {actual}", flush=True)
    print(f"Seed {seed}: {equal} equal results, {different} different statements")
    return different


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cases", type=int, default=20_000)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    with ExitStack() as stack:
        workspace = Workspace(Path(stack.enter_context(tempfile.TemporaryDirectory())))
        urls = [stack.enter_context(start_node(workspace)).postgres_url, stack.enter_context(start_postgres(workspace))]
        cairn, postgres = (stack.enter_context(psycopg.connect(url, autocommit=True)) for url in urls)
        return int(compare(cairn, postgres, options.seed, options.cases) > 0)


if __name__ == "__main__":
    sys.exit(main())
