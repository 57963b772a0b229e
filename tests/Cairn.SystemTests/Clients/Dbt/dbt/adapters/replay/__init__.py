"""Stands in for dbt-postgres: it uses the same driver, and sends statements of the same forms.

dbt itself supplies the materializations, and therefore the transactions, renames, drops and queries of snapshots.
"""

from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass
from pathlib import Path

import psycopg2
from dbt.adapters.base import AdapterPlugin
from dbt.adapters.contracts.connection import AdapterResponse, Connection, Credentials
from dbt.adapters.sql import SQLAdapter, SQLConnectionManager

DEPENDENCIES = r"""
    select distinct ts.nspname, t.relname, vs.nspname as view_schema, v.relname as view_name
    from pg_class v join pg_namespace vs on vs.oid = v.relnamespace
    join pg_depend own on own.refobjid = v.oid and own.classid = 'pg_rewrite'::regclass and own.deptype = 'i'
    join pg_depend used on used.objid = own.objid and used.refclassid = 'pg_class'::regclass and used.refobjid != v.oid
    join pg_class t on t.oid = used.refobjid
    join pg_namespace ts on ts.oid = t.relnamespace and ts.nspname not like 'pg\_%'"""


@dataclass
class UrlCredentials(Credentials):
    url: str
    type = "replay"
    unique_field = "replay"

    def _connection_keys(self) -> tuple[str, ...]:
        return ("database", "schema")


class Connections(SQLConnectionManager):
    TYPE = "replay"

    @classmethod
    def open(cls, connection: Connection) -> Connection:
        connection.handle = psycopg2.connect(connection.credentials.url, application_name="dbt")
        connection.state = "open"
        return connection

    @classmethod
    def get_response(cls, cursor: psycopg2.extensions.cursor) -> AdapterResponse:
        return AdapterResponse(_message=cursor.statusmessage, rows_affected=cursor.rowcount)

    @classmethod
    def data_type_code_to_name(cls, type_code: int) -> str:
        return psycopg2.extensions.string_types[type_code].name

    def exception_handler(self, sql: str) -> AbstractContextManager[None]:
        return nullcontext()

    def cancel(self, connection: Connection) -> None:
        connection.handle.cancel()


class ReplayAdapter(SQLAdapter):
    ConnectionManager = Connections

    @classmethod
    def date_function(cls) -> str:
        return "now()"

    def valid_incremental_strategies(self) -> list[str]:
        return ["append", "delete+insert", "merge"]

    def _relations_cache_for_schemas(self, *arguments: object) -> None:
        """These links make dbt assume that DROP with CASCADE has removed the views over a renamed table."""
        super()._relations_cache_for_schemas(*arguments)
        database = self.config.credentials.database
        for row in self.execute(DEPENDENCIES, fetch=True)[1]:
            self.cache.add_link(self.Relation.create(database, *row[:2]), self.Relation.create(database, *row[2:]))


Plugin = AdapterPlugin(ReplayAdapter, UrlCredentials, str(Path(__file__).parent))
