"""Starts Trino on loopback with the files of deploy/trino, and runs statements."""

import json
import os
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from servers import ROOT_PASSWORD, Workspace, fetch, find_port, wait_until

DEPLOY = Path(__file__).parents[4] / "deploy/trino"


class TrinoError(Exception):
    pass


@dataclass
class Trino:
    url: str

    def run(self, statement: str) -> list[list[object]]:
        headers = {"X-Trino-User": "test", "X-Trino-Catalog": "cairn", "X-Trino-Schema": "default"}
        page = json.loads(fetch(f"{self.url}/v1/statement", statement.encode(), headers))
        rows = list(page.get("data", []))
        while "nextUri" in page:
            page = json.loads(fetch(page["nextUri"], headers=headers))
            rows += page.get("data", [])
        if "error" in page:
            messages, failure = [statement], page["error"]["failureInfo"]
            while failure:
                messages.append(failure.get("message", failure["type"]))
                failure = failure.get("cause")
            raise TrinoError(": ".join(messages))
        return rows

    def has_started(self) -> bool:
        return not json.loads(fetch(f"{self.url}/v1/info"))["starting"]

    def count_nodes(self) -> int:
        try:
            return len(self.run("SELECT node_id FROM system.runtime.nodes WHERE state = 'active'"))
        except TrinoError:
            return 0


def build_command(folder: Path, plugins: Sequence[str]) -> list[str | Path]:
    """Passes the files to Java as Trino's launcher does. The other options fit several nodes on one small machine."""
    home = Path(os.environ["TRINO_HOME"])
    (folder / "plugins").mkdir(parents=True)
    (folder / "catalog").mkdir()
    (folder / "catalog/cairn.properties").symlink_to(DEPLOY / "catalog/cairn.properties")
    for plugin in ["iceberg", *plugins]:
        (folder / "plugins" / plugin).symlink_to(home / "opt/trino-server/plugin" / plugin)
    for plugin in plugins:
        (folder / f"catalog/{plugin}.properties").write_text(f"connector.name={plugin}\n")
    properties = [
        *(DEPLOY / "node.properties").read_text().split(),
        "node.bind-ip=127.0.0.1",
        "node.internal-address=127.0.0.1",
        "http-server.log.enabled=false",
        f"plugin.dir={folder}/plugins",
        f"catalog.config-dir={folder}/catalog",
    ]
    options = [*(DEPLOY / "jvm.config").read_text().split(), "-Xmx2400m", "-XX:TieredStopAtLevel=1"]
    return [home / "bin/java", *options, *(f"-D{line}" for line in properties), "-cp", f"{home}/opt/trino-server/lib/*"]


@contextmanager
def start_trino(workspace: Workspace, store_url: str, tables_url: str, plugins: Sequence[str] = ()) -> Iterator[Trino]:
    """Starts a coordinator and two workers from the conda environment TRINO_HOME. The catalogs are "cairn" and one for each plugin."""
    workspace.add_user(store_url, "trino", json.loads((DEPLOY / "policy.json").read_text())["Statement"])
    variables = {
        "AWS_EC2_METADATA_DISABLED": "true",
        "CAIRN_S3_URL": store_url,
        "CAIRN_TABLES_URL": tables_url,
        "CAIRN_ACCESS_KEY": "trino",
        "CAIRN_SECRET_KEY": ROOT_PASSWORD,
        "TRINO_SHARED_SECRET": "shared-by-the-test-nodes",
    }
    roles = ["coordinator", "worker", "worker"]
    with ExitStack() as nodes:
        for index, role in enumerate(roles):
            folder, port = workspace.folder / f"trino{index}", find_port()
            node = Trino(f"http://127.0.0.1:{port}")
            variables.setdefault("TRINO_COORDINATOR_URL", node.url)
            command = [*build_command(folder, plugins), f"-Dconfig={DEPLOY}/{role}.properties", "io.trino.server.TrinoServer"]
            nodes.enter_context(Workspace(folder).serve(command, variables | {"TRINO_PORT": str(port)}, node.has_started))
        trino = Trino(variables["TRINO_COORDINATOR_URL"])
        if not wait_until(lambda: trino.count_nodes() == len(roles), 300):
            raise TimeoutError("The workers did not join the coordinator.")
        yield trino
