"""Runs queries in Trino against a running node: trino_queries.py FOLDER STORE_URL TABLES_URL.

The queries come from FOLDER/queries.json. Their rows go to FOLDER/results.json as text, in which null is empty.
"""

import json
import os
import sys
from pathlib import Path

from servers import Workspace
from trino import start_trino


def main(folder: Path, store_url: str, tables_url: str) -> None:
    workspace = Workspace(folder)
    workspace.environment |= {name: os.environ[name] for name in ("CAIRN_ROOT_USER", "CAIRN_ROOT_PASSWORD")}
    with start_trino(workspace, store_url, tables_url) as trino:
        results = [trino.run(query) for query in json.loads((folder / "queries.json").read_text())]
    texts = [[["" if value is None else str(value) for value in row] for row in rows] for rows in results]
    (folder / "results.json").write_text(json.dumps(texts))


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2], sys.argv[3])
