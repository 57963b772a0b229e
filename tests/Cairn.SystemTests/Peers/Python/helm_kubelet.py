"""Runs the pods of the chart as processes, in place of a kubelet. The caller must have its own network and mount namespaces."""

import base64
import json
import os
import ssl
import subprocess
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path

from helm import kubectl
from servers import Document, Workspace

# The API server refuses to forward requests to a pod in 127.0.0.0/8.
ADDRESSES = {f"cairn-{number}": f"10.79.0.{10 + number}" for number in range(4)}


def create_network(workspace: Workspace, *service_names: str) -> None:
    """The service names resolve to the first pod."""
    workspace.run(["ip", "link", "set", "lo", "up"])
    lines = ["127.0.0.1 localhost", " ".join([ADDRESSES["cairn-0"], *service_names])]
    for name, address in ADDRESSES.items():
        workspace.run(["ip", "address", "add", address, "dev", "lo"])
        lines.append(f"{address} {name}.cairn-nodes")
    (workspace.folder / "hosts").write_text("\n".join(lines) + "\n")
    workspace.run(["mount", "--no-mtab", "--bind", "hosts", "/etc/hosts"])


def find_container_port(pod: Document, name: str) -> int:
    return next(port["containerPort"] for port in pod["spec"]["containers"][0]["ports"] if port["name"] == name)


def passes_probe(pod: Document, kind: str) -> bool:
    probe = pod["spec"]["containers"][0][kind]["httpGet"]
    address, port = ADDRESSES[pod["metadata"]["name"]], find_container_port(pod, probe["port"])
    connection = HTTPConnection(address, port, timeout=1)
    if probe["scheme"] == "HTTPS":
        connection = HTTPSConnection(address, port, timeout=1, context=ssl._create_unverified_context())
    try:
        connection.request("GET", probe["path"])
        return connection.getresponse().status == 200
    except (OSError, HTTPException):
        return False
    finally:
        connection.close()


@dataclass
class Kubelet:
    """Each process gets the arguments, variables and files of its pod, except that mount paths have a prefix."""

    workspace: Workspace
    processes: dict[str, subprocess.Popen[bytes]] = field(default_factory=dict)
    secrets: dict[str, dict[str, str]] = field(default_factory=dict)

    def sync(self) -> int:
        """Starts, stops and probes pods once, and returns the number of ready pods."""
        items = json.loads(kubectl(self.workspace, "get", "pods,secrets", "--selector=owner!=helm", "--output=json"))["items"]
        for secret in (item for item in items if item["kind"] == "Secret"):
            self.secrets[secret["metadata"]["name"]] = {key: base64.b64decode(value).decode() for key, value in secret["data"].items()}
        pods = {item["metadata"]["uid"]: item for item in items if item["kind"] == "Pod"}
        for uid in self.processes.keys() - pods.keys():
            self.processes[uid].terminate()
            self.processes[uid].wait(60)
            del self.processes[uid]
        return sum(self.sync_pod(uid, pod) for uid, pod in pods.items())

    def close(self) -> None:
        for process in self.processes.values():
            process.kill()
            process.wait()

    def sync_pod(self, uid: str, pod: Document) -> bool:
        name = pod["metadata"]["name"]
        folder = self.workspace.folder / name
        self.write_volumes(pod, folder)
        if uid not in self.processes:
            self.processes[uid] = self.start(pod, folder)
        assert self.processes[uid].poll() is None, f"{name} ended:\n{(folder / 'log').read_text()[-4000:]}"
        if pod["status"]["phase"] == "Running":
            return True
        if all(passes_probe(pod, kind) for kind in ["startupProbe", "livenessProbe", "readinessProbe"]):
            status = {"phase": "Running", "podIP": ADDRESSES[name], "conditions": [{"type": "Ready", "status": "True"}]}
            kubectl(self.workspace, "patch", "pod", name, "--subresource=status", "--patch", json.dumps({"status": status}))
        return False

    def write_volumes(self, pod: Document, folder: Path) -> None:
        volumes = {volume["name"]: volume for volume in pod["spec"]["volumes"]}
        for mount in pod["spec"]["containers"][0]["volumeMounts"]:
            assert "subPath" not in mount, "A kubelet does not update such a mount."
            volume, target = volumes[mount["name"]], folder / mount["mountPath"].lstrip("/")
            target.mkdir(parents=True, exist_ok=True)
            files = {}
            for item in volume.get("secret", {}).get("items", []):
                files[item["path"]] = self.secrets[volume["secret"]["secretName"]][item["key"]]
            for item in volume.get("downwardAPI", {}).get("items", []):
                files[item["path"]] = pod["metadata"]["annotations"][item["fieldRef"]["fieldPath"].split("'")[1]]
            for path, content in files.items():
                (target / "..new").write_text(content)
                (target / "..new").replace(target / path)

    def start(self, pod: Document, folder: Path) -> subprocess.Popen[bytes]:
        name, container = pod["metadata"]["name"], pod["spec"]["containers"][0]
        # All nodes must have the same drive paths, so each one sees its own folder here.
        root = self.workspace.folder / "root"
        root.mkdir(exist_ok=True)
        variables = {key: value for key, value in self.workspace.environment.items() if not key.startswith("CAIRN_")} | {
            "STATE_DIRECTORY": f"{root}/var/lib/cairn",
            "TMPDIR": f"{root}/tmp",
            "CAIRN_ADDRESS": f"{ADDRESSES[name]}:9000",
            "CAIRN_CLUSTER_ADDRESS": f"{ADDRESSES[name]}:9002",
        }
        variables |= self.secrets[container["envFrom"][0]["secretRef"]["name"]]
        for variable in container["env"]:
            value = variable.get("value", name).replace("$(POD_NAME)", name)
            variables[variable["name"]] = f"{root}{value}" if value.startswith("/") else value
        arguments = [argument.replace(":9000/", f":9000{root}/") for argument in container["args"]]
        enter = ["unshare", "--mount", "sh", "-c", 'mount --no-mtab --bind . "$0" && exec "$@"', root]
        with (folder / "log").open("w") as log:
            return subprocess.Popen([*enter, os.environ["CAIRN_EXECUTABLE"], *arguments], env=variables, cwd=folder, stdout=log, stderr=log)
