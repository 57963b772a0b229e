"""The types, values and forms from which sql_differential.py draws its expressions and statements.

In a form, {i4} stands for an expression of that type, and {T} for any type that is the same throughout the form. A name in
WORDS stands for one of its words, and a name in FAMILIES for an expression of one of its types.
"""

from dataclasses import dataclass


@dataclass(frozen=True)
class Type:
    sql: str
    oid: int
    values: list[str]
    is_stored: bool = True


INSTANTS = [
    "2024-01-31 10:30:00", "2024-02-29 23:59:59.999999", "2024-03-31 02:30:00", "2024-10-27 01:30:00", "2024-11-03 05:30:00",
    "1999-12-31 23:59:59.5", "1969-12-31 23:59:58.25", "2000-01-01 00:00:00", "2021-01-03 12:00:01.05", "1950-06-15 08:07:06",
]  # fmt: skip

TYPES = {
    "b": Type("boolean", 16, ["true", "false"]),
    "i2": Type("smallint", 21, ["0", "1", "-1", "2", "7", "-13", "200", "32767", "-32768"]),
    "i4": Type("integer", 23, ["0", "1", "-1", "2", "3", "5", "-7", "10", "64", "1000", "46341", "2147483647", "-2147483648"]),
    "i8": Type("bigint", 20, ["0", "1", "-1", "4", "-9", "3000000000", "9007199254740993", "9223372036854775807", "-9223372036854775808"]),
    "n": Type("numeric(12,3)", 1700, ["0", "1", "-1", "0.5", "1.5", "2.5", "-2.5", "19.99", "0.001", "100", "-0.045", "999999999.999"]),
    "w": Type("numeric(30,10)", 1700, ["0", "1", "3", "-0.1", "0.0000000001", "1.23456789", "12345678901234567890.0123456789", "-7.125"]),
    "f4": Type("real", 700, ["0", "1", "-1.5", "0.1", "2.5", "16777217", "1e-5", "1234567", "3e38", "NaN", "Infinity"]),
    "f8": Type(
        "double precision",
        701,
        ["0", "-0", "1", "0.1", "2.5", "-3.5", "0.30000000000000004", "2147483647.6", "1e15", "1e-7", "1e308", "NaN", "-Infinity"],
    ),
    "s": Type(
        "text",
        25,
        ["", " ", "a", "abc", "Hello World", "foobar", "a,b,,c", " pad ", "Straße", "éa😀", "a%b_c", "a\\b", "it's", "x\ny", "12", "5.6"],
    ),
    "y": Type("bytea", 17, ["\\x", "\\x00", "\\x4142", "\\xff005c27", "abc"]),
    "d": Type("date", 1082, ["2024-01-31", "2024-02-29", "2024-03-31", "2021-01-03", "2000-01-01", "1969-12-31", "1901-01-01"]),
    "t": Type("time", 1083, ["00:00:00", "00:00:01.5", "12:30:45.123456", "23:59:59.999999", "08:00:00"]),
    "ts": Type("timestamp", 1114, INSTANTS),
    "tz": Type("timestamptz", 1184, [instant + "+00" for instant in INSTANTS] + ["2024-07-02 03:00:00 BST", "2024-07-02 03:00:00"]),
    "u": Type("uuid", 2950, ["00000000-0000-0000-0000-000000000000", "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "f" * 32]),
    "iv": Type(
        "interval",
        1186,
        ["0", "1 day", "1 mon", "-1 mon 3 days", "1 year 2 mons", "36 hours", "1 day -01:00:00", "1.5 days", "-00:00:01.25", "P1DT2H"],
        is_stored=False,
    ),
    "ai": Type("integer[]", 1007, ["{}", "{1}", "{1,2,3}", "{3,NULL,1}", "{0,0}"], is_stored=False),
    "as": Type("text[]", 1009, ["{}", "{a}", '{a,"b c",NULL}', '{"","NULL","x\\"y"}', "{abc,it's}"], is_stored=False),
}

FAMILIES = {
    "int": ["i2", "i4", "i8"],
    "dec": ["n", "w"],
    "exact": ["i2", "i4", "i8", "n", "w"],
    "float": ["f4", "f8"],
    "num": ["i2", "i4", "i8", "n", "w", "f4", "f8"],
    "dated": ["d", "ts", "tz"],
    "stamp": ["ts", "tz"],
    "scalar": [name for name in TYPES if name not in ("ai", "as")],
    "stored": [name for name, kind in TYPES.items() if kind.is_stored],
}

ZONES = ["UTC", "UTC", "America/New_York", "Europe/Berlin", "Asia/Kolkata", "Australia/Lord_Howe", "-3", "UTC+5:30"]

WORDS = {
    "op": ["+", "-", "*", "/"],
    "cmp": ["=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM", "IS NOT DISTINCT FROM"],
    "rel": ["=", "<>", "<", "<=", ">", ">="],
    "not": ["", "NOT "],
    "small": ["-2", "-1", "0", "1", "2", "3", "5"],
    "count": ["1", "2", "3"],
    "order": ["", "DESC", "ASC", "DESC NULLS LAST", "NULLS FIRST"],
    "number": ["1.5", "0.1", "-2.50", "1e3", "1.2E-7", "3", "0", "12345678901234567890", "0.1234567890123456789", "1e40"],
    "quoted": ["'1.234'", "'5.6'", "' 7 '", "'1e2'", "'abc'", "'99999999999'", "'0.5'"],
    "numeric": ["numeric", "numeric(5,2)", "numeric(10)", "decimal(38,10)", "numeric(50,25)"],
    "target": ["int2", "int4", "int8", "float4", "float8", "float", "numeric", "numeric(6,1)", "text"],
    "chars": ["text", "varchar", "varchar(2)", "varchar(10)", "char(4)", "char"],
    "unit": "microseconds milliseconds second minute hour day week month quarter year decade century millennium".split(),
    "field": "dow isodow doy isoyear epoch day week month quarter year decade century millennium".split(),
    "clock": "hour minute second milliseconds microseconds epoch".split(),
    "span": "year month day hour minute second epoch".split(),
    "zone": ["'UTC'", "'Europe/London'", "'America/Los_Angeles'", "'BST'", "'PST'", "'+03'", "'UTC-2'", "INTERVAL '-08:00'", "'Nowhere'"],
    "like": ["'a%'", "'%b_'", "'_'", "'a\\%b%'", "'%\\\\%'", "'%SS%'", "'h%'", "'%'"],
    "similar": ["'a%'", "'(a|f)%'", "'_{3}'", "'[0-9]+'", "'%.%'", "'a.c'"],
    "regex": ["'oo'", "'^a'", "'b$'", "'x.y'", "'[[:upper:]]'", "'\\d+'", "'(o+)(b)?'", "'\\w\\s'", "'\\yW'", "'(a)\\1'", "'('"],
    "template": ["'YYYY-MM-DD HH24:MI:SS.US'", "'FMMonth FMDD, YYYY'", "'Dy DD Mon YY HH12 am'", "'IYYY-\"W\"IW-ID Q DDD'", "'Day'"],
    "input": [
        "'2024-02-30'", "'2024-1-5 7:05'", "'20240105'", "'2024-01-05T10:00:00.1234567Z'", "'24:00:00'", "'yes'", "' 12 '", "'1.5'",
        "'NaN'", "'1e400'", "''", "'infinity'", "'0044-03-15 BC'", "'2024-07-02 03:00 Europe/Paris'", "'1/8/1999'",
    ],
    "parsed": ["int4", "numeric", "float8", "boolean", "date", "timestamp", "timestamptz"],
    "setop": ["UNION", "UNION ALL", "EXCEPT", "INTERSECT", "EXCEPT ALL"],
    "join": ["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"],
    "frame": ["", "ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING", "ROWS UNBOUNDED PRECEDING"],
}  # fmt: skip

# PostgreSQL decides the type of each result.
EXPRESSIONS = """
{num} {op} {num};  {exact} {op} {exact};  {int} {op} {int};  {exact} % {exact};  {num} {op} {number};  {number} {op} {exact}
{exact} / {exact};  - {num};  abs({num});  sign({num});  round({num});  trunc({num});  floor({num});  ceil({num})
round({exact}, {small});  trunc({exact}, {small});  mod({int}, {int});  div({exact}, {exact});  scale({dec} * {dec})
sqrt({num});  ln({num});  log({num});  log({dec}, {exact});  exp({num});  power({num}, {small});  {num} ^ {number};  cbrt({f8})
power({float}, {float});  sin({f8});  atan2({f8}, {f8});  acos({f8});  degrees({f8});  gcd({i4}, {i4});  to_hex({i4})
{int} & {int};  {int} | {int};  ~ {int};  {int} << {small};  {int} >> {small}
{num} {cmp} {num};  {num} {cmp} {number};  {num} {cmp} {quoted};  {T} {cmp} {T};  {dated} {cmp} {dated};  {T} IS {not}NULL
{T} {not}BETWEEN {T} AND {T};  {num} {not}BETWEEN {num} AND {num};  {T} {not}IN ({T}, {T});  {exact} {not}IN ({number}, {number}, NULL)
({i4}, {s}) {cmp} ({i4}, {s});  ({i4}, {s}) IS {not}NULL;  {b} AND {b};  {b} OR {b};  NOT {b};  {b} IS {not}TRUE
coalesce({T}, {T});  coalesce({num}, {num});  coalesce({dated}, {dated});  nullif({T}, {T});  nullif({num}, {num})
greatest({T}, {T}, {T});  least({num}, {num});  least({dated}, {dated});  CASE WHEN {b} THEN {T} ELSE {T} END
CASE WHEN {b} THEN {num} ELSE {number} END;  CASE {i4} WHEN 1 THEN 'one' WHEN {i4} THEN {s} END
{num}::{target};  CAST({num} AS {numeric});  {number}::{target};  {T}::{chars};  {T}::text;  {s}::{target};  {input}::{parsed}
({input} || left({s}, 0))::{parsed};  {b}::int;  {i4}::boolean;  {dated}::date;  {dated}::timestamp;  {dated}::timestamptz
{stamp}::time;  {ts}::timestamp(0);  {tz}::timestamptz(2);  {t}::time(0);  {t}::interval;  {iv}::time;  {s}::bytea
{s} || {scalar};  {scalar} || {s};  concat({T}, {scalar});  concat_ws({s}, {scalar}, {s});  format('%s|%L|%5s', {scalar}, {s}, {i4})
format({s}, {s});  length({s});  octet_length({s});  upper({s});  lower({s});  initcap({s});  reverse({s});  md5({s});  ascii({s})
chr({i2});  left({s}, {small});  right({s}, {small});  repeat({s}, {small});  substring({s}, {small}, {small});  substr({s}, {i4})
substring({s} FROM {small} FOR {i2});  overlay({s} PLACING {s} FROM {small});  position({s} IN {s});  replace({s}, {s}, {s})
translate({s}, {s}, {s});  trim({s});  trim(LEADING {s} FROM {s});  rtrim({s}, {s});  lpad({s}, {small}, {s});  rpad({s}, {small})
split_part({s}, {s}, {small});  starts_with({s}, {s});  quote_literal({scalar});  quote_nullable({s});  {s}::char(5) = {s}::char(7)
{s} {not}LIKE {like};  {s} {not}ILIKE {like};  {s} LIKE {s};  {s} {not}SIMILAR TO {similar};  {s} ~ {regex};  {s} !~ {regex}
{s} ~* {regex};  substring({s} FROM {regex});  regexp_replace({s}, {regex}, '<\\&>', 'g');  regexp_match({s}, {regex})
{y} || {y};  length({y});  encode({y}, 'hex');  encode({y}, 'base64');  decode({s}, 'hex');  md5({y});  sha256({y})
{d} + {i2}::int;  {d} - {small};  {d} - {d};  {d} + {t};  {dated} + {iv};  {dated} - {iv};  {dated} - {dated};  {t} + {iv};  {t} - {t}
{iv} + {iv};  {iv} - {iv};  - {iv};  {iv} * {i2};  {n} * {iv};  {iv} / {i2};  {iv} / {n};  justify_interval({iv});  justify_hours({iv})
age({stamp}, {stamp});  date_trunc('{unit}', {dated});  date_trunc('{unit}', {tz}, 'Asia/Tokyo');  {stamp} AT TIME ZONE {zone}
extract({field} FROM {dated});  extract({clock} FROM {stamp});  extract({clock} FROM {t});  extract({span} FROM {iv})
date_part('{field}', {dated});  date_part('{clock}', {stamp});  extract(timezone FROM {tz});  to_char({dated}, {template})
to_timestamp({n});  make_date({i2}, {small}, {count});  make_interval(days => {i2}, secs => {n});  date_bin('15 min', {ts}, {ts})
ARRAY[{T1}, {T1}];  ({ai})[{small}];  ({as})[{i4}];  ({ai})[{small}:{small}];  {ai} || {ai};  {ai} || {i4};  {s} || {as}
cardinality({ai});  array_length({as}, {count});  array_position({ai}, {i4});  array_remove({ai}, {i4});  {ai} @> {ai};  {as} && {as}
array_to_string({as}, {s});  array_to_string({ai}, ',', '*');  string_to_array({s}, {s});  {i4} {rel} ANY ({ai});  {s} {rel} ALL ({as})
{ai}::text[];  {exact} = ANY ('{1,2,3}')
"""

# Each result has a defined order. A sum of floating-point numbers has none, so there is no such form.
QUERIES = """
SELECT k FROM cases ORDER BY {T} {order}, k
SELECT {T} AS v, k FROM cases ORDER BY v {order}, 2 LIMIT 5 OFFSET {count}
SELECT k FROM cases WHERE {b} ORDER BY k
SELECT k FROM cases WHERE tz_1 {rel} '2024-10-27 01:30:00' OR ts_1 {rel} '2024-01-31 10:30:00+00'::timestamptz ORDER BY k
SELECT count(*), count({T}), count(DISTINCT {T}) FROM cases
SELECT sum({exact}), avg({exact}), min({exact}), max({exact}), sum({exact}) / count(*) FROM cases WHERE k > {small}
SELECT stddev({exact}), var_pop({exact}) FROM cases
SELECT min({s}), max({dated}), sum({iv}), avg({iv}), bool_and({b}), every({b}) FROM cases
SELECT string_agg({s}, ',' ORDER BY {T} {order}, k), array_agg({i4} ORDER BY k DESC) FILTER (WHERE {b}) FROM cases
SELECT percentile_disc(0.3) WITHIN GROUP (ORDER BY {int}), percentile_cont(0.5) WITHIN GROUP (ORDER BY i2_1) FROM cases
SELECT min(k), count(*) FROM cases GROUP BY {T} HAVING count(*) > 0 ORDER BY 1
SELECT {exact} AS v, count(*) FROM cases GROUP BY 1 ORDER BY 1 {order}
SELECT b_1, b_2, sum({int}), grouping(b_1, b_2) FROM cases GROUP BY ROLLUP (b_1, b_2) ORDER BY 4, 1 {order}, 2
SELECT DISTINCT {exact} FROM cases ORDER BY 1 {order}
SELECT DISTINCT ON (b_1) b_1, k FROM cases ORDER BY b_1 {order}, {T} {order}, k
SELECT rank() OVER (ORDER BY {T} {order}), lag({T}) OVER (PARTITION BY {b} ORDER BY k), ntile(3) OVER (ORDER BY k) FROM cases ORDER BY k
SELECT avg({exact}) OVER (ORDER BY k {frame}), sum({exact}) OVER (PARTITION BY {T} ORDER BY k {frame}) FROM cases ORDER BY k
SELECT {exact} AS v FROM cases {setop} SELECT {exact} FROM cases ORDER BY v {order}
SELECT {dated} AS v FROM cases {setop} SELECT {dated} FROM cases ORDER BY 1 {order}
SELECT * FROM (SELECT k, {i4} AS v FROM cases) a {join} (SELECT {i4} AS v, k FROM cases) b USING (v) ORDER BY 2, 3
SELECT k FROM cases WHERE {T} {not}IN (SELECT {T} FROM cases WHERE k < 4) ORDER BY k
SELECT k, (SELECT max(v) FROM (SELECT {exact} AS v, k AS j FROM cases) s WHERE j < k) FROM cases ORDER BY k
SELECT k, g FROM cases, generate_series({small}, k % 4, {small}) g ORDER BY k, g
SELECT k, generate_series({count}, k % 4) FROM cases ORDER BY 1, 2
SELECT g FROM generate_series(timestamptz '2024-03-09 02:30', '2024-04-08', interval '{count}1 hours') g ORDER BY g
SELECT g FROM generate_series(date '2024-01-31', date '2024-12-31', '{count} month') g ORDER BY g
SELECT k, e, n FROM cases, unnest({ai}) WITH ORDINALITY u(e, n) ORDER BY k, n
SELECT * FROM (VALUES ({number}, 'a'), ({number}, NULL), (NULL, 'c')) v ORDER BY column1 {order}, 2
WITH RECURSIVE r(n, v) AS (SELECT 1, {number}::numeric UNION ALL SELECT n + 1, v * 1.5 FROM r WHERE n < 4) SELECT * FROM r ORDER BY n
"""

# The table changes has the columns of cases. A form may consist of several statements.
CHANGES = """
UPDATE changes SET {column} = {T} WHERE {b}
UPDATE changes SET i4_1 = {num}, n_1 = {num} WHERE k = {count}
UPDATE changes SET s_1 = {scalar}, d_1 = {dated}, tz_1 = {dated}, ts_1 = {dated} WHERE k % 2 = 0
DELETE FROM changes WHERE {b} AND k % 5 = {count};  INSERT INTO changes SELECT * FROM cases WHERE k NOT IN (SELECT k FROM changes)
DELETE FROM changes WHERE k = {count};  INSERT INTO changes (k, {column}) SELECT k, {T} FROM cases WHERE k NOT IN (SELECT k FROM changes)
MERGE INTO changes c USING (SELECT k AS j, {T} AS v FROM cases) s ON k = j WHEN MATCHED AND j > 9 THEN UPDATE SET {column} = v
CREATE VIEW made AS SELECT k, {T} AS v FROM cases;  SELECT * FROM made ORDER BY k;  DROP VIEW made
CREATE TABLE made AS SELECT k, {T} AS v FROM cases;  SELECT * FROM made ORDER BY k;  DROP TABLE made
"""
