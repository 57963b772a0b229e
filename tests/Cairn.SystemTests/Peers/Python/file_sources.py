"""Stores random files as objects, as a table of PyIceberg, or through an import, and says what they hold."""

import gzip
import http.client
import io
import json
import random
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any

import file_values as values
import polars
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.csv
import pyarrow.parquet as pq
from file_values import Moment, Value
from pyiceberg import types as iceberg
from pyiceberg.catalog import load_catalog
from servers import REGION, ROOT_PASSWORD, ROOT_USER, Document, connect
from sql_servers import Node

BUCKET = "lake"
COLUMNS = ["a", "b", "c", "d"]
SHAPES = {"plain": "{}", "struct": "{}.x", "list": "{}[1]", "map": "{}['key']", "deep": "{}[1].x"}

# Cairn fetches parts of a table's file only above 4 MiB, and the last 64 KiB of an object in any case.
TABLE_PADDING = 5 << 20
OBJECT_PADDING = 200 << 10

NUMBER_TEXTS = [
    ["0", "5", "-1", "2147483648"],
    ["7", "9007199254740993", "-9223372036854775808", "9223372036854775807"],
    ["19.99", "-0.01", "1.5", "0.5", "1e3", "-2.5e-7"],
    ["0.30000000000000004", "0.10000000000000001", "1.000000000000000056e-01", "1.7976931348623157e308"],
    ["2.5", "12345678901234567.89", "0.12345678901234567890123", "1e400", "1e-400", "123456789012345678901234567890"],
]
TIME_TEXTS = [
    ["2024-01-18", "1969-12-31"],
    ["2024-01-18T10:30:00Z", "2024-01-18 10:30:00.123456", "1969-12-31T23:59:59.999999000Z"],
    ["2024-01-18T10:30:00.123456789Z"],
]
WORDS = [["x", "it's", 'say "a,b"', "é" * 200, "😀", "a: 0.12345678901234567890123", "back\\slash"]]
DEFAULTS: list[tuple[iceberg.IcebergType, Any]] = [
    (iceberg.LongType(), 2**53 + 1),
    (iceberg.StringType(), "it's é"),
    (iceberg.DoubleType(), 0.1),
    (iceberg.BooleanType(), True),
    (iceberg.DecimalType(10, 2), Decimal("19.99")),
    (iceberg.DateType(), "2024-01-18"),
    (iceberg.TimestamptzType(), "2024-01-18T10:30:00.123456+00:00"),
    (iceberg.BinaryType(), b"\x00\xff"),
]


class RefusalError(Exception):
    pass


class Store:
    def __init__(self, node: Node) -> None:
        self.key = f"{ROOT_USER}:{ROOT_PASSWORD}"
        self.rest = http.client.HTTPConnection(node.rest_url.removeprefix("http://"))
        self.s3 = connect(node.s3_url)
        self.s3.create_bucket(Bucket=BUCKET)
        settings = {"s3.endpoint": node.s3_url, "s3.region": REGION}
        self.catalog = load_catalog("cairn", type="rest", uri=f"{node.rest_url}/iceberg", token=self.key, **settings)

    def post(self, path: str, body: bytes) -> Document:
        self.rest.request("POST", path, body, {"X-API-Key": self.key})
        response = self.rest.getresponse()
        text = response.read().decode()
        if response.status == 400:
            raise RefusalError(text)
        if response.status != 200:
            raise RuntimeError(f"{path} returned {response.status}: {text}\n{body[:2000]!r}")
        return dict(json.loads(text))

    def query(self, sql: str) -> Document:
        """Adds the rows to the response as lists, with their numbers as text."""
        page = self.post("/v1/query", json.dumps({"sql": sql, "limit": 10_000}).encode())
        return page | {"rows": [list(row.values()) for row in json.loads(page["result_json"], parse_int=str, parse_float=str)]}


@dataclass
class Column:
    name: str
    shape: str = "plain"

    # The stored values in the order of the column k, which numbers the rows.
    stored: list[Value] = field(default_factory=list)
    may_be_refused: bool = False

    @property
    def sql(self) -> str:
        return SHAPES[self.shape].format(self.name)


@dataclass
class Source:
    kind: str
    sql: str
    columns: list[Column]
    warnings: list[str] = field(default_factory=list)


def nest(chance: random.Random, array: pa.Array, shape: str) -> pa.Array:
    offsets = pa.array(range(len(array) + 1), pa.int32())
    if shape in ("struct", "deep"):
        members = [("x", array), (chance.choice(["y", 'a "b", c']), pa.array([1] * len(array)))]
        chance.shuffle(members)
        array = pa.StructArray.from_arrays([member for _, member in members], [name for name, _ in members])
    if shape == "map":
        return pa.MapArray.from_arrays(offsets, pa.array(["key"] * len(array)), array)
    return pa.ListArray.from_arrays(offsets, array) if shape in ("list", "deep") else array


def read_column(table: pa.Table, column: Column) -> list[Value]:
    if column.name not in table.column_names:
        return [None] * len(table)
    array = table[column.name].combine_chunks()
    if column.shape == "map":
        array = array.items
    if column.shape in ("list", "deep"):
        array = array.flatten()
    return values.read_array(pc.struct_field(array, "x") if column.shape in ("struct", "deep") else array)


def write_parquet(chance: random.Random, table: pa.Table) -> bytes:
    file = io.BytesIO()
    group_rows = chance.choice([2, 5, 100])
    if chance.random() < 0.15 and not any(word in str(table.schema) for word in ("halffloat", "map<", "null")):
        polars.DataFrame(table).write_parquet(file, row_group_size=group_rows)
        return file.getvalue()
    filtered = [item.name for item in table.schema if item.type.num_fields == 0 and item.type not in (pa.bool_(), pa.null())]
    pq.write_table(
        table,
        file,
        row_group_size=group_rows,
        use_dictionary=chance.random() < 0.5,
        write_statistics=chance.random() < 0.9,
        store_decimal_as_integer=chance.random() < 0.5,
        use_deprecated_int96_timestamps=chance.random() < 0.1 and "timestamp[ms" not in str(table.schema)
        and "timestamp[us" not in str(table.schema),
        bloom_filter_options={name: {"ndv": 20} for name in filtered} if chance.random() < 0.5 else None,
    )  # fmt: skip
    return file.getvalue()


def choose_parquet_files(chance: random.Random, columns: list[Column], is_glob: bool) -> list[bytes]:
    """Fills in what PyArrow reads from the files. In a glob, a column may also be missing or have an unrelated type."""
    families = {column.name: chance.choice(values.FAMILIES) for column in columns}
    families = {name: family if chance.random() < 0.7 else [chance.choice(family)] for name, family in families.items()}
    is_extreme = {column.name: chance.random() < 0.5 for column in columns}
    kinds: dict[str, set[pa.DataType]] = {column.name: set() for column in columns}
    files: list[bytes] = []
    for _ in range(chance.randint(1, 4)):
        first, count = len(columns[0].stored), chance.randint(1, 12)
        arrays = {"k": pa.array(range(first, first + count))}
        for column in chance.sample(columns, len(columns)):
            is_unrelated = is_glob and len(files) > 0 and chance.random() < 0.15
            kind = chance.choice([None, pa.null(), pa.string(), pa.bool_(), pa.int32()] if is_unrelated else families[column.name])
            if kind is not None:
                kinds[column.name].add(kind)
                arrays[column.name] = nest(chance, values.choose_array(chance, kind, count, is_extreme[column.name]), column.shape)
        if is_glob and chance.random() < 0.2:
            arrays["padding"] = pa.array([chance.randbytes(OBJECT_PADDING // count) for _ in range(count)])
        files.append(write_parquet(chance, pa.table(arrays)))
        table = pq.ParquetFile(io.BytesIO(files[-1])).read()
        for column in columns:
            column.stored += read_column(table, column)
            column.may_be_refused = len(kinds[column.name]) > 1
    return files


def create_parquet_objects(chance: random.Random, store: Store, name: str) -> Source:
    columns = [Column(column, chance.choice([*SHAPES, *["plain"] * 6])) for column in COLUMNS]
    partition = Column("p")
    pool: list[Value] = chance.choice([[-1, 9, 10, None], ["007", "10", "9", "x", None]])
    for index, file in enumerate(choose_parquet_files(chance, columns, is_glob=True)):
        value = "x" if index == 0 and "x" in pool else chance.choice(pool)
        partition.stored += [value] * pq.read_metadata(io.BytesIO(file)).num_rows
        store.s3.put_object(Bucket=BUCKET, Key=f"{name}/p={'NULL' if value is None else value}/{index}.parquet", Body=file)
    return Source("parquet", f"'s3://{BUCKET}/{name}/*/*.parquet'", [*columns, partition])


def create_import(chance: random.Random, store: Store, name: str) -> Source:
    source = Source("import", name, [Column(column) for column in COLUMNS])
    for file in choose_parquet_files(chance, source.columns, is_glob=False):
        source.warnings += store.post(f"/v1/tables/{name}/load", file)["warnings"]
    for column in source.columns:
        # A value that does not fit goes to the column _rest, so reading it never fails.
        column.may_be_refused = False
    return source


def write_json(cells: dict[str, list[str | None]], columns: list[Column], form: str) -> bytes:
    """Takes the cells as JSON text, because no writer would keep their digits."""
    wrappers = {"plain": "{}", "struct": '{{"x": {}}}', "list": "[{}]"}
    shapes = {"k": "plain"} | {column.name: column.shape for column in columns}
    rows = [
        "{" + ", ".join(f'"{name}": ' + wrappers[shapes[name]].format(cell or "null") for name, cell in zip(cells, row, strict=True)) + "}"
        for row in zip(*cells.values(), strict=True)
    ]
    return {"lines": "\n".join(rows), "array": f"[{',\n'.join(rows)}]", "records": f'{{"Records": [{", ".join(rows)}]}}'}[form].encode()


def create_text_objects(chance: random.Random, store: Store, name: str) -> Source:
    kind = chance.choice(["csv", "json"])
    form = chance.choice(["lines", "array", "records"])
    pools = {column: chance.choice([NUMBER_TEXTS, NUMBER_TEXTS, NUMBER_TEXTS, TIME_TEXTS, WORDS]) for column in COLUMNS}
    shapes = ["plain", "plain", "struct", "list"] if kind == "json" else ["plain"]
    columns = [Column(column, chance.choice(shapes), may_be_refused=pools[column] is not WORDS) for column in COLUMNS]
    for index in range(chance.randint(1, 3)):
        first, count = len(columns[0].stored), chance.randint(2, 8)
        cells: dict[str, list[str | None]] = {"k": [str(first + row) for row in range(count)]}
        for column in chance.sample(columns, len(columns)):
            groups = pools[column.name]
            pool = chance.choice(groups if chance.random() < 0.4 else groups[: len(groups) // 2 + 1])
            cells[column.name] = [chance.choice(pool), *values.choose_values(chance, pool, count - 1)]
        if kind == "csv":
            file = io.BytesIO()
            pyarrow.csv.write_csv(pa.table(cells), file)
            body = file.getvalue()
            as_text = pyarrow.csv.ConvertOptions(column_types=dict.fromkeys(cells, pa.string()), strings_can_be_null=True)
            cells = pyarrow.csv.read_csv(io.BytesIO(body), convert_options=as_text).to_pydict()
        else:
            texts = [column for column in COLUMNS if pools[column] is not NUMBER_TEXTS]
            body = write_json(cells | {column: [json.dumps(cell) for cell in cells[column]] for column in texts}, columns, form)
        for column in columns:
            parse: Any = Decimal if pools[column.name] is NUMBER_TEXTS else Moment.parse if pools[column.name] is TIME_TEXTS else str
            column.stored += [None if cell is None else parse(cell) for cell in cells[column.name]]
        store.s3.put_object(Bucket=BUCKET, Key=f"{name}/{index}", Body=gzip.compress(body) if chance.random() < 0.3 else body)
    declared = chance.choice(columns)
    types = ["VARCHAR", "DECIMAL(38,18)", "DECIMAL(38,2)", "BIGINT"] if pools[declared.name] is NUMBER_TEXTS else ["VARCHAR"]
    option = f", types = {{{declared.name}: '{chance.choice(types)}'}}" if declared.shape == "plain" and chance.random() < 0.5 else ""
    return Source(kind, f"read_{kind}('s3://{BUCKET}/{name}/*'{option})", columns)


def create_iceberg_table(chance: random.Random, store: Store, name: str) -> Source:
    choices = [pa.int32(), pa.int64(), pa.float32(), pa.float64(), pa.string(), pa.string(), pa.binary(), pa.date32()]
    choices += [pa.decimal128(10, 2), pa.decimal128(38, 18), pa.timestamp("us"), pa.timestamp("us", "UTC")]
    kinds = {column: chance.choice(choices) for column in COLUMNS}
    schema = pa.schema({"k": pa.int64(), "padding": pa.binary(), **kinds})
    table = store.catalog.create_table(("default", name), schema, properties={"write.parquet.row-group-limit": "4"})
    is_compacted = chance.random() < 0.2
    files = 8 if is_compacted else 3
    for index in range(files):
        if index == files - 1:
            with table.update_schema() as change:
                kind, default = chance.choice(DEFAULTS)
                change.add_column("added", kind, default_value=default)
                for column, old in kinds.items():
                    if old in (pa.int32(), pa.float32()):
                        change.update_column(column, iceberg.LongType() if old == pa.int32() else iceberg.DoubleType())
        arrays = {"k": pa.array(range(12 * index, 12 * (index + 1)))}
        is_padded = index == 0 and chance.random() < 0.3
        arrays["padding"] = pa.array([chance.randbytes(is_padded * TABLE_PADDING // 12) for _ in range(12)])
        for item in list(table.schema().as_arrow())[2:]:
            plain = {pa.large_string(): pa.string(), pa.large_binary(): pa.binary()}.get(item.type, item.type)
            arrays[item.name] = values.choose_array(chance, plain, 12, is_extreme=True)
        table.append(pa.table(arrays))
    rows = table.scan(selected_fields=("k", "added", *COLUMNS)).to_arrow().sort_by("k")
    if is_compacted:
        store.query(f"ALTER TABLE {name} ENABLE MAINTENANCE")
        store.post(f"/v1/tables/{name}/compact", b"")
    return Source("iceberg", name, [Column(column, stored=read_column(rows, Column(column))) for column in [*COLUMNS, "added"]])


def create_source(chance: random.Random, store: Store, name: str) -> Source:
    create = chance.choices([create_parquet_objects, create_text_objects, create_import, create_iceberg_table], [10, 5, 2, 2])[0]
    return create(chance, store, name)
