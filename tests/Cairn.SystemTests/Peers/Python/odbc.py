"""psqlODBC lists tables, columns, primary keys and indexes, and binds parameters."""

import tempfile
from pathlib import Path

from servers import ROOT_PASSWORD, ROOT_USER, Workspace
from sql_servers import find_program, start_node

SESSION = Path(__file__).resolve().parents[2] / "Clients" / "Python" / "odbc_session.py"
PYTHON = find_program("adbc", "python")
DRIVER = PYTHON.parents[1] / "lib" / "psqlodbcw.so"

with tempfile.TemporaryDirectory() as folder, start_node(workspace := Workspace(Path(folder))) as node:
    server = f"Server=127.0.0.1;Port={node.postgres_port};Database=cairn;Uid={ROOT_USER};Pwd={ROOT_PASSWORD}"
    print(workspace.run([PYTHON, "-B", SESSION, f"Driver={DRIVER};{server};BoolsAsChar=0"]))
