"""Runs one statement on a server, and compares what two servers return, byte for byte.

Only these differences are allowed: the trailing zeros of a numeric, the bits of a NaN, the type that carries a text, and the
offset with which an instant is written before zones had whole minutes.
"""

import math
import struct
from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal

import psycopg
from psycopg.adapt import Transformer
from psycopg.pq import DiagnosticField, ExecStatus, Format

NOT_SUPPORTED = "0A000"

TEXT = 25
TEXT_ARRAY = 1009
SAME_TYPES = {19: TEXT, 1042: TEXT, 1043: TEXT, 1014: TEXT_ARRAY, 1015: TEXT_ARRAY}
NUMERIC_TYPES = (1700, 1231)
FLOAT_LAYOUTS = {700: ">f", 701: ">d"}

type Connection = psycopg.Connection[tuple[object, ...]]


@dataclass(frozen=True)
class Parameter:
    """The type 0 leaves the type to the server."""

    oid: int
    value: bytes | None
    is_binary: bool = False


@dataclass(frozen=True)
class Column:
    name: str
    oid: int
    values: tuple[object, ...]


@dataclass(frozen=True)
class Outcome:
    """A failure has a SQLSTATE. A success has columns or a command tag."""

    state: str | None = None
    message: str = ""
    columns: tuple[Column, ...] = ()
    tag: str = ""

    def agrees_with(self, other: "Outcome") -> bool:
        return (self.state, self.columns, self.tag) == (other.state, other.columns, other.tag)

    def __str__(self) -> str:
        text = f"{self.state} {self.message}" if self.state else " ".join(f"{c.name}:{c.oid}={list(c.values)}" for c in self.columns)
        return (text or self.tag)[:600]


def run(connection: Connection, statement: str, parameters: Sequence[Parameter] = (), is_binary: bool = False) -> Outcome:
    """The statement refers to its parameters as $1, $2 and so on."""
    result_format = Format.BINARY if is_binary else Format.TEXT
    result = connection.pgconn.exec_params(
        statement.encode(),
        [parameter.value for parameter in parameters],
        [parameter.oid for parameter in parameters],
        [int(parameter.is_binary) for parameter in parameters],
        result_format,
    )
    if result.status == ExecStatus.COMMAND_OK:
        return Outcome(tag=(result.command_status or b"").decode())
    if result.status != ExecStatus.TUPLES_OK:
        state = result.error_field(DiagnosticField.SQLSTATE)
        if state is None:
            raise ConnectionError(f"{result.error_message!r} after {statement}")
        return Outcome(state.decode(), (result.error_field(DiagnosticField.MESSAGE_PRIMARY) or b"").decode())

    columns = []
    for index in range(result.nfields):
        oid = result.ftype(index)
        values = [normalize(connection, oid, result.get_value(row, index), result_format) for row in range(result.ntuples)]
        columns.append(Column((result.fname(index) or b"").decode(), SAME_TYPES.get(oid, oid), tuple(values)))
    return Outcome(columns=tuple(columns))


def normalize(connection: Connection, oid: int, value: bytes | None, value_format: Format) -> object:
    if value is None:
        return None
    if oid in NUMERIC_TYPES:
        return trim(Transformer(connection).get_loader(oid, value_format).load(value))
    if value_format == Format.BINARY and oid in FLOAT_LAYOUTS and math.isnan(struct.unpack(FLOAT_LAYOUTS[oid], value)[0]):
        return "NaN"
    if value_format == Format.BINARY and is_array(oid):
        # The header also says whether the array may have nulls, and names the type of the elements.
        return bytes(value[:4] + value[12:])
    return bytes(value)


def is_array(oid: int) -> bool:
    return oid in {known.array_oid for known in psycopg.postgres.types}


def trim(number: Decimal | list[Decimal | None] | None) -> object:
    if isinstance(number, list):
        return tuple(trim(item) for item in number)
    return "NaN" if number is not None and number.is_nan() else number
