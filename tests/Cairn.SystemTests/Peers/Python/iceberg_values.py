"""Random Iceberg types and values, and one form for the values that three engines return."""

import random
from datetime import date, timedelta
from decimal import Decimal

from pyiceberg.types import (
    BooleanType,
    DateType,
    DecimalType,
    DoubleType,
    IcebergType,
    IntegerType,
    ListType,
    LongType,
    MapType,
    NestedField,
    StringType,
    StructType,
)

# Among them are names that Cairn or DuckDB use themselves. No two differ only in case.
NAMES = [
    "a", "b", "Mixed", "e-mail", "with space", "größe", "select", "1st", "_x", "it's", "id", "timestamp", "filename", "file_index",
    "file_row_number", "file_path", "pos", "key", "value", "element", "list",
]  # fmt: skip
PRIMITIVES: list[IcebergType] = [IntegerType(), LongType(), StringType(), BooleanType(), DoubleType(), DateType(), DecimalType(12, 2)]


def choose_type(chance: random.Random, depth: int = 0) -> IcebergType:
    """The catalog assigns the ids of the fields."""
    kind = chance.choices(["primitive", "struct", "list", "map"], [5, 3, 1, 1])[0] if depth < 2 else "primitive"
    if kind == "struct":
        return StructType(*choose_fields(chance, chance.randint(1, 3), depth + 1))
    if kind == "list":
        return ListType(chance.getrandbits(30), choose_type(chance, depth + 1), element_required=False)
    if kind == "map":
        return MapType(chance.getrandbits(30), StringType(), chance.getrandbits(30), choose_type(chance, depth + 1), value_required=False)
    return chance.choice(PRIMITIVES)


def choose_fields(chance: random.Random, count: int, depth: int = 0) -> list[NestedField]:
    return [NestedField(chance.getrandbits(30), name, choose_type(chance, depth), required=False) for name in chance.sample(NAMES, count)]


def choose_value(chance: random.Random, kind: IcebergType) -> object:
    if isinstance(kind, StructType):
        return {field.name: choose_value(chance, field.field_type) for field in kind.fields} if chance.random() < 0.9 else None
    if chance.random() < 0.1:
        return None
    if isinstance(kind, ListType):
        return [choose_value(chance, kind.element_type) for _ in range(chance.randrange(3))]
    if isinstance(kind, MapType):
        return [(key, choose_value(chance, kind.value_type)) for key in chance.sample(NAMES, chance.randrange(3))]
    number = chance.randint(-9999, 9999)
    values: dict[type, object] = {
        IntegerType: number,
        LongType: number << 20,
        StringType: chance.choice([*NAMES, "", " padded "]),
        BooleanType: number > 0,
        DoubleType: number / 8,
        DateType: date(1980, 1, 1) + timedelta(days=number),
        DecimalType: Decimal(number).scaleb(-2),
    }
    return values[type(kind)]


def normalize(value: object, kind: IcebergType) -> object:
    """Trino returns a struct as a list, and PyIceberg a map as pairs. JSON has neither dates nor decimals."""
    if value is None:
        return None
    if isinstance(kind, StructType) and isinstance(value, dict | list):
        named = value if isinstance(value, dict) else dict(zip((field.name for field in kind.fields), value, strict=True))
        kinds = {field.name: field.field_type for field in kind.fields}
        return [(name, normalize(one, kinds.get(name, StringType()))) for name, one in named.items()]
    if isinstance(kind, ListType) and isinstance(value, list):
        return [normalize(one, kind.element_type) for one in value]
    if isinstance(kind, MapType) and isinstance(value, dict | list):
        return {key: normalize(one, kind.value_type) for key, one in dict(value).items()}
    if isinstance(kind, DecimalType):
        return Decimal(str(value))
    return str(value) if isinstance(kind, DateType) else value
