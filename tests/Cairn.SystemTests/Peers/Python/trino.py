"""Starts Trino on loopback with the catalog settings of docs/tables/engines.md, and runs statements."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from servers import REGION, ROOT_PASSWORD, ROOT_USER, Workspace, fetch, find_port


class TrinoError(Exception):
    pass


@dataclass
class Trino:
    url: str

    def run(self, statement: str) -> list[list[object]]:
        headers = {"X-Trino-User": "test"}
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

    def is_ready(self) -> bool:
        if json.loads(fetch(f"{self.url}/v1/info"))["starting"]:
            return False
        try:
            return bool(self.run("SELECT count(*) FROM system.runtime.nodes"))
        except TrinoError:
            return False


def write_properties(path: Path, properties: dict[str, str]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("".join(f"{name}={value}\n" for name, value in properties.items()))


@contextmanager
def start_trino(workspace: Workspace, store_url: str, tables_url: str, api_key: str) -> Iterator[Trino]:
    """TRINO_HOME names the conda environment with Trino. Its catalog is called "cairn"."""
    home, folder, port = Path(os.environ["TRINO_HOME"]), workspace.folder / "trino", find_port()
    catalog = {
        "connector.name": "iceberg",
        "iceberg.catalog.type": "rest",
        "iceberg.rest-catalog.uri": f"{tables_url}/iceberg",
        "iceberg.rest-catalog.security": "OAUTH2",
        "iceberg.rest-catalog.oauth2.token": api_key,
        "fs.native-s3.enabled": "true",
        "s3.endpoint": store_url,
        "s3.path-style-access": "true",
        "s3.region": REGION,
        "s3.aws-access-key": ROOT_USER,
        "s3.aws-secret-key": ROOT_PASSWORD,
    }
    server = {
        "node.environment": "test",
        "node.bind-ip": "127.0.0.1",
        "node.internal-address": "127.0.0.1",
        "http-server.http.port": str(port),
        "http-server.log.enabled": "false",
        "discovery.uri": f"http://127.0.0.1:{port}",
        "plugin.dir": str(folder / "plugins"),
        "catalog.config-dir": str(folder / "catalogs"),
    }
    write_properties(folder / "catalogs/cairn.properties", catalog)
    write_properties(folder / "config.properties", server)
    (folder / "plugins").mkdir()
    (folder / "plugins/iceberg").symlink_to(home / "opt/trino-server/plugin/iceberg")

    options = ["-Xmx2400m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=256m"]
    options.append("-Djdk.attach.allowAttachSelf=true")
    program = [f"-Dconfig={folder}/config.properties", "-cp", f"{home}/opt/trino-server/lib/*", "io.trino.server.TrinoServer"]
    trino = Trino(f"http://127.0.0.1:{port}")
    with workspace.serve([home / "bin/java", *options, *program], {"AWS_EC2_METADATA_DISABLED": "true"}, trino.is_ready):
        yield trino
