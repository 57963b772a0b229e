"""Starts the two servers that speak PostgreSQL's protocol: Cairn and PostgreSQL itself."""

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import psycopg
from servers import PROGRAMS, ROOT_PASSWORD, ROOT_USER, Workspace, find_port, wait_until

NOBODY = 65534


@dataclass(frozen=True)
class Node:
    s3_url: str
    rest_url: str
    postgres_port: int

    @property
    def postgres_url(self) -> str:
        return f"postgresql://{ROOT_USER}:{ROOT_PASSWORD}@127.0.0.1:{self.postgres_port}/cairn"


def find_program(environment: str, name: str) -> Path:
    """Returns an executable of another environment of eng/programs.sh."""
    return PROGRAMS.parent.parent / environment / "bin" / name


@contextmanager
def start_node(workspace: Workspace, has_postgres_semantics: bool = True) -> Iterator[Node]:
    rest_port = find_port()
    postgres_port = find_port()
    options = ["--tables-postgres-address", f"127.0.0.1:{postgres_port}"]
    options += ["--tables-postgres-semantics", "on" if has_postgres_semantics else "off"]
    with workspace.start_cairn(*options, tables_port=rest_port) as s3_url:
        node = Node(s3_url, f"http://127.0.0.1:{rest_port}", postgres_port)
        if not wait_until(lambda: accepts_sessions(node.postgres_url), 120):
            raise TimeoutError("Cairn's PostgreSQL port did not open.")
        yield node


def accepts_sessions(url: str) -> bool:
    try:
        psycopg.connect(url).close()
    except psycopg.OperationalError:
        return False
    return True


@contextmanager
def start_postgres(workspace: Workspace) -> Iterator[str]:
    """Yields the URL of an empty database that sorts text by its bytes and has the time zone UTC."""
    # PostgreSQL refuses to run as root, and the other user may be unable to enter the workspace.
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        user: list[str | Path] = []
        if os.geteuid() == 0:
            os.chown(folder, NOBODY, NOBODY)
            user = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", "env", "-C", folder]
        workspace.run([*user, PROGRAMS / "initdb", "--no-sync", "--auth=trust", "--locale=C.UTF-8", "-U", ROOT_USER, folder])
        port = find_port()
        url = f"postgresql://{ROOT_USER}@127.0.0.1:{port}/postgres"
        settings = ["--listen_addresses=127.0.0.1", f"--port={port}", "--unix_socket_directories=", "--timezone=UTC"]
        with workspace.serve([*user, PROGRAMS / "postgres", "-D", folder, *settings], {}, lambda: accepts_sessions(url)):
            try:
                yield url
            finally:
                workspace.run([*user, PROGRAMS / "pg_ctl", "stop", "--mode=immediate", "-D", folder])
