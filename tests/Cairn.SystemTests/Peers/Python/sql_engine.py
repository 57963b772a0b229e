"""Runs SQL directly in the DuckDB library that a build of Cairn ships."""

import ctypes
from pathlib import Path

type Row = tuple[str | None, ...]

# The C type duckdb_result has six fields of eight bytes.
RESULT_BYTES = 48


class EngineError(Exception):
    pass


class Engine:
    """One database in memory, with one thread."""

    def __init__(self, folder: Path) -> None:
        paths = [*folder.glob("libduckdb.so"), *folder.glob("runtimes/linux-x64/native/libduckdb.so")]
        self.library = ctypes.CDLL(str(paths[0]))
        self.library.duckdb_result_error.restype = ctypes.c_char_p
        self.library.duckdb_value_varchar.restype = ctypes.c_void_p
        self.library.duckdb_value_varchar.argtypes = [ctypes.c_void_p, ctypes.c_uint64, ctypes.c_uint64]
        self.library.duckdb_free.argtypes = [ctypes.c_void_p]
        config = ctypes.c_void_p()
        self.library.duckdb_create_config(ctypes.byref(config))
        self.library.duckdb_set_config(config, b"threads", b"1")
        self.library.duckdb_set_config(config, b"autoinstall_known_extensions", b"false")
        self.library.duckdb_set_config(config, b"disable_database_invalidation", b"true")
        database = ctypes.c_void_p()
        self.connection = ctypes.c_void_p()
        self.library.duckdb_open_ext(None, ctypes.byref(database), config, None)
        self.library.duckdb_connect(database, ctypes.byref(self.connection))

    def run(self, sql: str) -> list[Row]:
        result = ctypes.create_string_buffer(RESULT_BYTES)
        try:
            if self.library.duckdb_query(self.connection, sql.encode(), result):
                raise EngineError(self.library.duckdb_result_error(result).decode().splitlines()[0])
            columns = range(self.library.duckdb_column_count(result))
            return [
                tuple(self.take_text(self.library.duckdb_value_varchar(result, column, row)) for column in columns)
                for row in range(self.library.duckdb_row_count(result))
            ]
        finally:
            self.library.duckdb_destroy_result(result)

    def take_text(self, address: int | None) -> str | None:
        if address is None:
            return None
        text = ctypes.string_at(address).decode()
        self.library.duckdb_free(address)
        return text
