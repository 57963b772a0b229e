"""Sequelize connects, creates the table of a model, and changes and queries its rows."""

import tempfile
from pathlib import Path

from servers import Workspace
from sql_servers import start_node

SESSION = Path(__file__).resolve().parents[2] / "Clients" / "JavaScript" / "sequelize.mjs"

with tempfile.TemporaryDirectory() as folder, start_node(workspace := Workspace(Path(folder))) as node:
    print(workspace.run(["node", SESSION, node.postgres_url]))
