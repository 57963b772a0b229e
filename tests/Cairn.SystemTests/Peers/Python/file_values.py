"""Awkward values for files, and one form in which the values of PyArrow and of Cairn can be compared."""

import base64
import math
import random
import struct
from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

import numpy
import pyarrow as pa

NEGATIVE_NAN = struct.unpack(">d", bytes.fromhex("fff8000000000000"))[0]
FLOATS = [0.0, -0.0, math.nan, NEGATIVE_NAN, math.inf, -math.inf, 1.0, 2.0, -5.0, 0.1, 1.5, 65504.0]
DOUBLES = [5e-324, 1.7976931348623157e308, 2.0**53, 0.30000000000000004, 1e23]
INTEGERS = [0, 1, -1, 5, 127, -128, 255, 32767, 65535, 2**24 + 1, 2**31 - 1, -(2**31), 2**31, 2**32 - 1]
LONG_INTEGERS = [2**53 + 1, 2**63 - 1, -(2**63), 2**63, 2**64 - 1]
FRACTIONS = ["19.99", "-0.01", "0.5", "-12345678.25", "0.000000001", "5", "-1"]
LONG_FRACTIONS = ["12345678901234567.89", "0.123456789012345678", "9" * 38, "-" + "9" * 20]
TEXTS = ["", "a", "A", "b", "ab", "it's", "é", "z", "\x7f", "\uffff", "😀", "\\x41", "a" * 8 + "b", "a" * 8 + "c"]
TEXTS += ["é" * 200 + "a", "é" * 200 + "b", "z" * 64, "z" * 65, "\U0010ffff" * 70]
BYTES = [b"", b"\x00", b"a", b"\x7f", b"\x80", b"\xff", b"\xff" * 70, b"\\x41"]
DAY = 86_400 * 10**9
TIMES = [0, DAY, -DAY, 19_740 * DAY, 10**9, -(10**6), 1_700_000_000_123_456_000, 1_700_000_000_123_000_000, -1000]
FINE_TIMES = [1, -1, 1_700_000_000_123_456_001, 1_700_000_000_123_456_999]
FAR_TIMES = [-200_000 * DAY, 2_000_000 * DAY]
UNITS = {"ms": 10**6, "us": 10**3, "ns": 1}

INTEGER_TYPES = [pa.int8(), pa.int16(), pa.int32(), pa.int64(), pa.uint8(), pa.uint16(), pa.uint32(), pa.uint64()]
DECIMAL_TYPES = [pa.decimal128(*size) for size in [(4, 2), (10, 2), (18, 9), (20, 0), (38, 0), (38, 18)]]
FLOAT_TYPES = [pa.float16(), pa.float32(), pa.float64(), pa.float64()]
TIME_TYPES = [pa.date32(), *(pa.timestamp(unit, zone) for unit in UNITS for zone in (None, "UTC"))]
FAMILIES = [INTEGER_TYPES, INTEGER_TYPES + DECIMAL_TYPES, FLOAT_TYPES, FLOAT_TYPES, INTEGER_TYPES + DECIMAL_TYPES + FLOAT_TYPES * 3]
FAMILIES += [TIME_TYPES, TIME_TYPES, [pa.string()], [pa.string(), pa.binary()], [pa.bool_()]]


@dataclass(frozen=True, order=True)
class Moment:
    """Nanoseconds since 1970. A time without a zone is in UTC."""

    nanoseconds: int

    @staticmethod
    def parse(text: str) -> "Moment":
        seconds, _, fraction = text.removesuffix("Z").removesuffix("+00").partition(".")
        return Moment(int(numpy.datetime64(seconds, "s").astype("int64")) * 10**9 + int(fraction.ljust(9, "0")))

    def __str__(self) -> str:
        seconds, fraction = divmod(self.nanoseconds, 10**9)
        text = f"{numpy.datetime64(seconds, 's')}.{fraction:09}".replace("T", " ")
        return text.rstrip("0").removesuffix(".")


type Value = None | bool | int | float | Decimal | str | bytes | Moment


def unit_of(kind: pa.DataType) -> int:
    return DAY if pa.types.is_date(kind) else UNITS[kind.unit]


def list_values(kind: pa.DataType, is_extreme: bool) -> list[Any]:
    """Extreme values often fit no other type. A time is returned as a number of its units."""
    if pa.types.is_integer(kind):
        limits = numpy.iinfo(kind.to_pandas_dtype())
        return [value for value in INTEGERS + LONG_INTEGERS * is_extreme if limits.min <= value <= limits.max]
    if pa.types.is_decimal(kind):
        numbers = [Decimal(text) for text in FRACTIONS + LONG_FRACTIONS * is_extreme]
        return [x for x in numbers if -int(x.as_tuple().exponent) <= kind.scale and x.adjusted() < kind.precision - kind.scale]
    if pa.types.is_floating(kind):
        return [kind.to_pandas_dtype()(value) for value in FLOATS + DOUBLES * (kind == pa.float64())]
    if pa.types.is_temporal(kind):
        times = TIMES + (FINE_TIMES + FAR_TIMES) * is_extreme
        return [time // unit_of(kind) for time in times if time % unit_of(kind) == 0 and abs(time // unit_of(kind)) < 2**63]
    return {pa.string(): TEXTS, pa.binary(): BYTES, pa.bool_(): [False, True], pa.null(): [None]}[kind]


def choose_values[T](chance: random.Random, pool: Sequence[T], count: int) -> list[T | None]:
    """Few distinct values in runs give narrow bounds, and so they give pruning something to do."""
    chosen = chance.sample([*pool, None], chance.randint(1, min(5, len(pool) + 1)))
    places = [chance.randrange(len(chosen)) for _ in range(count)]
    return [chosen[place] for place in (sorted(places) if chance.random() < 0.7 else places)]


def choose_array(chance: random.Random, kind: pa.DataType, count: int, is_extreme: bool) -> pa.Array:
    return pa.array(choose_values(chance, list_values(kind, is_extreme), count), kind)


def read_array(array: pa.Array) -> list[Value]:
    if pa.types.is_temporal(array.type):
        numbers = array.view(pa.int32() if pa.types.is_date(array.type) else pa.int64()).to_pylist()
        return [None if number is None else Moment(number * unit_of(array.type)) for number in numbers]
    return list((array.cast(pa.float64()) if pa.types.is_floating(array.type) else array).to_pylist())


def read_cell(cell: str | bool | None, sql_type: str) -> Value:
    """Reads a value of a result in which numbers have been left as text."""
    if cell is None or isinstance(cell, bool) or sql_type == "VARCHAR":
        return cell
    if sql_type in ("FLOAT", "DOUBLE"):
        return float(numpy.float32(cell)) if sql_type == "FLOAT" else float(cell)
    if sql_type == "BLOB":
        return base64.b64decode(cell)
    return Moment.parse(cell) if sql_type.startswith(("DATE", "TIMESTAMP")) else Decimal(cell)


def is_same(stored: Value, read: Value) -> bool:
    """Whether the value that was read is the stored one, although it may have another type."""
    if stored is None or read is None:
        return stored is read
    if isinstance(stored, bool) or isinstance(read, bool):
        return stored is read or read == str(stored).lower()
    if isinstance(stored, str):
        return read in (stored, stored.encode())
    if isinstance(read, str):
        if isinstance(stored, Moment):
            return Moment.parse(read) == stored
        if isinstance(stored, float):
            # The text of a float is the shortest one that identifies it among the floats.
            return is_same(stored, float(read)) or is_same(stored, float(numpy.float32(read)))
        return not isinstance(stored, bytes) and Decimal(read) == stored
    if isinstance(stored, float) and isinstance(read, float):
        return repr(stored) == repr(read)
    if isinstance(stored, Decimal) and isinstance(read, float):
        return stored in (read, Decimal(repr(read)))
    return stored == read


def spell(number: int | float | Decimal) -> set[Decimal]:
    """Returns the number, and for a float also its shortest spellings."""
    if not isinstance(number, float):
        return {Decimal(number)}
    is_single = abs(number) < 1e38 and float(numpy.float32(number)) == number
    return {Decimal(number), Decimal(repr(number)), Decimal(str(numpy.float32(number)) if is_single else number)}


def order_of(value: Value) -> tuple[bool, Any]:
    """SQL puts NaN above all numbers, and orders text by its bytes."""
    if isinstance(value, float) and math.isnan(value):
        return True, 0
    return False, value.encode() if isinstance(value, str) else value


def write_literal(value: Value, sql_type: str) -> str:
    """Uses the plain constants by which Cairn prunes, where the type has them."""
    if isinstance(value, bytes):
        return f"unhex('{value.hex()}')"
    text = "'" + (f"{value:f}" if isinstance(value, Decimal) else str(value)).replace("'", "''") + "'"
    if sql_type in ("INTEGER", "BIGINT", "BOOLEAN"):
        return str(value)
    return text if sql_type == "VARCHAR" else f"{text}::{sql_type}"
