"""Draws random statements that an optimizer can rearrange: joins, subqueries, limits, windows and set operations.

Every table and query has the integer columns a and b and the text column s, so that any of them fits anywhere.
A statement means the same in PostgreSQL and in DuckDB, has exactly one right result, and cannot fail: rows that tie in
an ordering are equal, and s has only digits. A deleted row has an empty s, on which some conditions fail.
"""

import random
import re
from collections.abc import Callable, Sequence

TABLES = ("t0", "t1", "t2", "t3")
VIEWS = ("v0", "v1")

# The filters that DuckDB derives while a query runs take effect only on tables with thousands of rows.
LARGE_TABLES = ("large0", "large1")

# In a form, <name> draws from the list of that name. X, Y and Z are new aliases, and W is a new name for a WITH clause.
# <name:XY> uses the columns of X and Y, and sometimes those of the enclosing queries. <name!X> uses only those of X.
# A form that occurs twice is twice as likely.
FORMS = {
    "number": ["0", "1", "2", "3", "4", "5", "7"],
    "count": ["1", "1", "2", "3", "5"],
    "compare": ["=", "=", "<>", "<", "<=", ">", ">="],
    "match": ["<compare>"] * 4 + ["IS DISTINCT FROM", "IS NOT DISTINCT FROM"],
    "not": ["", "NOT "],
    "way": ["NULLS FIRST", "NULLS LAST", "DESC NULLS FIRST", "DESC NULLS LAST"],
    "column": ["<alias>.a", "<alias>.b"],
    "text": ["<alias>.s"] * 6 + ["coalesce(<alias>.s, '3')", "CAST(<column> AS text)"],
    "value": ["<column>"] * 22 + [
        "<number>", "<column> + <number>", "<number> - <column>", "<column> + <column>", "<column> * 2", "<column> % 3",
        "coalesce(<column>, <number>)", "coalesce(<column>, <column>)", "nullif(<column>, <number>)",
        "CASE WHEN <test> THEN <column> ELSE <number> END", "CAST(<alias>.s AS integer)", "CAST(<column> AS bigint)",
        "greatest(<column>, <column>)", "abs(<column> - 3)",
    ],
    "test": ["<value> <match> <number>", "<value> <match> <value>"] * 4 + [
        "<value> IS <not>NULL", "<value> IS <not>NULL", "<value> <not>BETWEEN <value> AND <number>",
        "<value> <not>IN (<number>, <value>)", "<value> <not>IN (0, 2, 3, 5, 6, 8, <number>)",
        "<text> <match> <text>", "<text> <not>LIKE '1%'", "(<test> OR <test>)", "(<test> OR <test>)",
        "<test> AND <test>", "<test> AND <test>", "NOT (<test>)", "(<test>) IS <not>TRUE",
        "CAST(<alias>.s AS integer) <compare> <number>", "<column> % length(<alias>.s) <compare> <number>",
    ],
    "aggregate": [
        "count(*)", "count(<column>)", "count(DISTINCT <column>)", "min(<column>)", "max(<column>)",
        "CAST(sum(<column> + 1) AS bigint)", "count(*) FILTER (WHERE <column> > <number>)",
    ],
    "row": ["<value> AS a, <value> AS b, <text> AS s"],
    "where": ["", "", " WHERE <test>"],
    "order": ["1 <way>, 2 <way>, 3 <way>", "2 <way>, 1 <way>, 3 <way>", "3 <way>, 2 <way>, 1 <way>"],
    "limit": ["LIMIT <count>", "LIMIT <count>", "LIMIT <count> OFFSET <count>", "OFFSET <count>"],
    "join": ["JOIN", "JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN"],
    "more": ["", "", " AND <test>"],
    "operation": ["UNION", "UNION ALL", "UNION ALL", "EXCEPT", "EXCEPT ALL", "INTERSECT", "INTERSECT ALL"],
    "partition": ["", "PARTITION BY <column>", "PARTITION BY <column>", "PARTITION BY <text>, <column>"],
    "sorted": ["<partition> ORDER BY <column> <way>, <alias>.a <way>, <alias>.b <way>, <alias>.s <way>"],
    "frame": [
        "ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING", "ROWS UNBOUNDED PRECEDING",
        "GROUPS BETWEEN CURRENT ROW AND 2 FOLLOWING EXCLUDE CURRENT ROW",
    ],
    "peers": [
        "rank() OVER (<partition> ORDER BY <column> <way>)", "dense_rank() OVER (<partition> ORDER BY <column> <way>)",
        "count(*) OVER (<partition>)", "max(<column>) OVER (<partition>)",
        "count(<column>) OVER (<partition> ORDER BY <column> <way> RANGE 1 PRECEDING)",
    ],
    "window": [
        "<peers>", "<peers>", "row_number() OVER (<sorted>)", "lag(<column>) OVER (<sorted>)",
        "lead(<column>, 2) OVER (<sorted>)", "min(<column>) OVER (<sorted> <frame>)",
        "last_value(<column>) OVER (<sorted> <frame>)",
    ],
    "link": ["", " WHERE <test>", " WHERE <own> = <outer><more>", " WHERE <own> <match> <outer><more>"],
    "scalar": [
        "(SELECT <aggregate!X> FROM <source> X<link:X>)",
        "(SELECT <value:X> FROM <source> X<link:X> ORDER BY 1 <way> LIMIT 1)",
    ],
    "subtest": [
        "<not>EXISTS (SELECT 1 FROM <source> X<link:X>)",
        "<not>EXISTS (SELECT 1 FROM <source> X WHERE <column!X> <match> <column> AND <column!X> <match> <column>)",
        "<value> <not>IN (SELECT <value:X> FROM <source> X<link:X>)",
        "<column> IN (SELECT <column!X> FROM <source> X)",
        "ROW(<value>, <value>) NOT IN (SELECT <value:X>, <value:X> FROM <source> X<link:X>)",
        "ROW(<column>, <column>) <not>IN (SELECT <value!X>, <value!X> FROM <closed> X)",
        "<value> <compare> ANY (SELECT <value:X> FROM <source> X<link:X>)",
        "<value> <compare> ALL (SELECT <value:X> FROM <source> X<link:X>)",
        "<value> <match> <scalar>",
    ],
    "condition": ["<subtest><more>"] * 5 + ["<subtest> OR <test>", "<subtest> AND <subtest>"],
    "joined": [
        "SELECT <row:XY> FROM <source> X <join> <source> Y ON <column!X> = <column!Y><more!XY><where:XY>",
        "SELECT <row:XY> FROM <source> X <join> <source> Y ON <column!X> = <column!Y><more!XY><where:XY>",
        "SELECT <row:XY> FROM <source> X <join> <source> Y ON <value!X> <match> <value!Y><more!XY><where:XY>",
        "SELECT <row:XY> FROM <closed> X FULL JOIN <closed> Y ON <column!X> = <column!Y><more!XY><where:XY>",
        "SELECT a, <value:XY> AS b, <text:XY> AS s FROM <closed> X FULL JOIN <closed> Y USING (a)",
        "SELECT <row:XY> FROM <source> X, <source> Y WHERE <column!X> <compare> <column!Y> AND <test:XY>",
        "SELECT <row:XYZ> FROM <source> X <join> <source> Y ON <column!X> = <column!Y> "
        "<join> <source> Z ON <column!XY> = <column!Z><more!XYZ><where:XYZ>",
    ],
    "query": ["<joined>"] * 6 + ["SELECT <row:X> FROM <source> X WHERE <condition:X>"] * 4 + [
        "SELECT <row:X> FROM <source> X WHERE <test:X>",
        "SELECT <row:X> FROM <source> X WHERE <test:X> AND <test:X>",
        "SELECT <value:X> AS a, <scalar:X> AS b, X.s FROM <source> X<where:X>",
        "SELECT X.a, CAST(<subtest:X> AS integer) AS b, X.s FROM <source> X<where:X>",
        "SELECT <row:X> FROM <source> X<where:X> ORDER BY <order> <limit>",
        "SELECT * FROM <source> X ORDER BY <order> <limit>",
        "<joined> ORDER BY <order> <limit>",
        "SELECT DISTINCT <row:X> FROM <source> X<where:X>",
        "SELECT DISTINCT ON (X.a) X.a, X.b, X.s FROM <source> X<where:X> ORDER BY 1, 2 <way>, 3 <way>",
        "SELECT <column!X> AS a, <aggregate!X> AS b, max(X.s) AS s FROM <source> X<where:X> GROUP BY 1",
        "SELECT X.a, X.b, min(X.s) AS s FROM <source> X GROUP BY 1, 2 HAVING <aggregate!X> <compare> <count>",
        "SELECT <aggregate!X> AS a, <aggregate!X> AS b, min(X.s) AS s FROM <source> X<where:X>",
        "SELECT X.a, <aggregate!X> AS b, X.s FROM <source> X<where:X> GROUP BY ROLLUP (X.a, X.s)",
        "SELECT X.a, X.b, max(X.s) AS s FROM <source> X GROUP BY GROUPING SETS ((X.a), (X.a, X.b), (X.b))",
        "SELECT <column!X> AS a, <window!X> AS b, X.s FROM <source> X<where:X>",
        "SELECT <peers!X> AS a, <window!X> AS b, X.s FROM <source> X<where:X>",
        "SELECT * FROM (SELECT X.a, row_number() OVER (PARTITION BY X.s ORDER BY X.a <way>) AS b, X.s "
        "FROM <source> X) Y WHERE Y.b <= <count>",
        "(<branch>) <operation> (<branch>)",
        "(<branch>) <operation> (<branch>)",
        "(<branch>) <operation> (<branch>) ORDER BY <order> <limit>",
        "SELECT <row:XY> FROM <source> X CROSS JOIN LATERAL (<branch:X>) Y<where:XY>",
        "SELECT <row:XY> FROM <source> X LEFT JOIN LATERAL (<branch:X>) Y ON true<where:XY>",
        "SELECT X.a, unnest(ARRAY[X.b, <value:X>]) AS b, X.s FROM <source> X",
        "WITH W AS (<branch>) SELECT <row:XY> FROM W X <join> W Y ON <column!X> = <column!Y><where:XY>",
        "WITH W AS MATERIALIZED (<branch>) SELECT * FROM W X<where:X> <operation> SELECT * FROM W Y<where:Y>",
    ],
    "plain": ["SELECT <row:X> FROM <table> X<where:X>"],
    "table": [*TABLES] * 5 + ["(SELECT * FROM (VALUES (1, 2, '1'), (<number>, <number>, '2')) X(a, b, s))"],
    "large": [*LARGE_TABLES],
    "key": ["<column>"] * 4 + ["CAST(<column> AS integer)", "CAST(<column> AS bigint)"],
    "many": [
        "SELECT <key:X> AS a, <key:X> AS b, X.s FROM <large> X",
        "SELECT <key:XY> AS a, <column:XY> AS b, X.s FROM <large> X <join> <large> Y ON <column:X> = <column:Y>",
        "SELECT <key:XY> AS a, <column:XY> AS b, X.s FROM <table> X <join> <large> Y ON <column:X> = <column:Y>",
        "SELECT <column:XY> AS a, <column:XY> AS b, X.s FROM <large> X FULL JOIN <table> Y ON <column:X> = <column:Y>",
        "SELECT * FROM <large> X <operation> SELECT <key:Y>, <key:Y>, Y.s FROM <large> Y",
        "SELECT * FROM <large> X WHERE <column:X> <not>IN (SELECT <column:Y> FROM <large> Y)",
        "SELECT * FROM (SELECT DISTINCT ON (s) * FROM <large> X ORDER BY 3, 1 <way>, 2 <way>) Y",
    ],
    "first": ["<many> ORDER BY <order> LIMIT <count>", "<many> ORDER BY <order> LIMIT <count> OFFSET <count>"],
    "top": ["<first>", "<first>", "SELECT <row:XY> FROM (<first>) X JOIN <table> Y ON <column:X> = <column:Y>"],
    "change": [
        "DELETE FROM <target> AS X WHERE <column:X> IN (SELECT <column:Y> FROM (<top>) Y)",
        "DELETE FROM <target> AS X WHERE <condition:X>",
        "UPDATE <target> AS X SET b = <value:X> + 10 WHERE <condition:X>",
        "UPDATE <target> AS X SET b = <scalar:X><where:X>",
        "MERGE INTO <target> AS X USING <unique> Y ON <column!X> = Y.a<more:XY> WHEN MATCHED AND <test:XY> THEN DELETE "
        "WHEN MATCHED THEN UPDATE SET b = Y.b + 10 WHEN NOT MATCHED<more:Y> THEN INSERT VALUES (Y.a, Y.b, Y.s)",
    ],
    "unique": [
        "(SELECT X.a, max(X.b) AS b, min(X.s) AS s FROM <source> X GROUP BY 1)",
        "(SELECT DISTINCT ON (X.a) * FROM <source> X ORDER BY 1, 2 <way>, 3 <way>)",
    ],
}

PLACE = re.compile(r"<([a-z]+)(?:([:!])([XYZ]+))?>|\b([WXYZ])\b")
OUTER_SHARE = 0.2


class Grammar:
    def __init__(self, chance: random.Random) -> None:
        self.random = chance
        self.views: Sequence[str] = ()
        self.target = TABLES[0]
        self.alias_count = 0
        self.subqueries_left = 0

    def draw_statement(self, name: str, max_subqueries: int = 3) -> str:
        self.alias_count = 0
        self.subqueries_left = self.random.randint(min(1, max_subqueries), max_subqueries)
        return self.draw(name, [], [])

    def draw_rows(self, count: int, text: str | None = None) -> str:
        """Each call has its own range and share of NULLs, so that the statistics of files differ."""
        lowest = self.random.choice((0, 0, 1, 3))
        highest = lowest + self.random.choice((0, 2, 4, 6))
        null_share = self.random.choice((0, 0.15, 0.3))

        def draw(form: str) -> str:
            return "NULL" if self.random.random() < null_share else form.format(self.random.randint(lowest, highest))

        return ", ".join(f"({draw('{}')}, {draw('{}')}, {text or draw("'{}'")})" for _ in range(count))

    def draw(self, name: str, own: list[str], outer: list[str]) -> str:
        choose = self.random.choice
        special: dict[str, Callable[[], str]] = {
            "alias": lambda: choose(outer if outer and self.random.random() < OUTER_SHARE else own),
            "own": lambda: self.draw("column", own, []),
            "outer": lambda: self.draw("column", outer, []),
            "target": lambda: self.target,
            "closed": lambda: self.draw_source([]),
            "source": lambda: self.draw_source(own + outer if self.random.random() < 0.5 else []),
            "branch": lambda: self.draw("query" if self.take_subquery() else "plain", [], own + outer),
        }
        return special[name]() if name in special else self.fill(choose(FORMS[name]), own, outer)

    def take_subquery(self) -> bool:
        is_taken = self.subqueries_left > 0 and self.random.random() < 0.6
        self.subqueries_left -= is_taken
        return is_taken

    def draw_source(self, outer: list[str]) -> str:
        if self.take_subquery():
            return f"({self.draw('query', [], outer)})"
        if self.views and self.random.random() < 0.04:
            return self.random.choice(self.views)
        return self.draw("table", [], [])

    def fill(self, form: str, own: list[str], outer: list[str]) -> str:
        aliases: dict[str, str] = {}

        def name_alias(letter: str) -> str:
            if letter not in aliases:
                self.alias_count += 1
                aliases[letter] = f"{letter.lower()}{self.alias_count}"
            return aliases[letter]

        def replace(place: re.Match[str]) -> str:
            name, mode, letters, letter = place.groups()
            if letter:
                return name_alias(letter)
            if not mode:
                return self.draw(name, own, outer)
            return self.draw(name, [name_alias(each) for each in letters], [] if mode == "!" else own + outer)

        return PLACE.sub(replace, form)
