"""Four nodes of Cairn convert the drives of a real MinIO cluster with a replaced drive, although two of them are killed halfway.

Each node has its own network and mount namespaces. All nodes use the same paths, and none can see the drives of another.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.error
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from in_place import CONVERT, OBJECTS, UNAVAILABLE, expect_equal
from minio_store import MINIO, VARIABLES, Record, fill, fingerprint, record
from servers import PROGRAMS, ROOT_PASSWORD, ROOT_USER, Workspace, connect, fetch, wait_until

CAIRN = os.path.abspath(os.environ["CAIRN_EXECUTABLE"])
# These addresses exist only in the namespaces of this script. In a container, MinIO refuses loopback addresses.
NETWORK = "192.0.2"
NODES = range(1, 5)
WORKER, OTHER = 1, 3
HALFWAY = r"It has (copied [1-9]|compared)"


class Cluster:
    """The machines that MinIO and Cairn run on in turn. The drives of node N are in the folder nodes/N."""

    def __init__(self, folder: Path) -> None:
        self.workspace, self.folder = Workspace(folder), folder
        self.urls = {node: f"http://{NETWORK}.{node}:9000" for node in NODES}
        self.drives = f"{folder}/data/d{{1...4}}"
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        inherited = {name: value for name, value in self.workspace.environment.items() if "CAIRN" not in name}
        self.workspace.environment = inherited | VARIABLES
        self.workspace.environment["CAIRN_CLUSTER_SECRET"] = "cluster-secret-0123456789"
        self.workspace.environment["MC_HOST_old"] = self.urls[1].replace("//", f"//{ROOT_USER}:{ROOT_PASSWORD}@")
        for command in ["link set lo up", "link add lan type bridge", f"address add {NETWORK}.100/24 dev lan", "link set lan up"]:
            self.workspace.run(["ip", *command.split()])
        self.machines = {node: self.create_machine(node) for node in NODES}

    def create_machine(self, node: int) -> subprocess.Popen[bytes]:
        """Returns the process that holds the namespaces. It ends with this script, which holds its input open."""
        (self.folder / f"nodes/{node}").mkdir(parents=True)
        (self.folder / "data").mkdir(exist_ok=True)
        script = f"mount --no-mtab --bind nodes/{node} data && mount --no-mtab -t tmpfs none nodes && echo mounted && exec cat"
        command = ["unshare", "--net", "--mount", "sh", "-c", script]
        machine = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert machine.stdout is not None and machine.stdout.readline() == b"mounted\n"
        self.workspace.run(f"ip link add node{node} type veth peer name eth0 netns {machine.pid}".split())
        self.workspace.run(f"ip link set node{node} master lan up".split())
        script = f"ip link set lo up && ip address add {NETWORK}.{node}/24 dev eth0 && ip link set eth0 up"
        self.workspace.run(["nsenter", f"--target={machine.pid}", "--net", "sh", "-c", script])
        return machine

    def enter(self, node: int) -> list[str]:
        return ["nsenter", f"--target={self.machines[node].pid}", "--net", "--mount"]

    def build_command(self, program: str | Path, node: int) -> list[str]:
        return [*self.enter(node), str(program), "server", f"http://{NETWORK}.{{1...4}}:9000{self.drives}"]

    def start(self, node: int, program: str | Path, variables: dict[str, str]) -> None:
        with (self.folder / f"node{node}.log").open("w") as log:
            environment = self.workspace.environment | variables
            self.processes[node] = subprocess.Popen(self.build_command(program, node), env=environment, stdout=log, stderr=log)

    def kill(self, node: int) -> None:
        process = self.processes.pop(node)
        process.kill()
        process.wait()

    def read_log(self, node: int) -> str:
        return (self.folder / f"node{node}.log").read_text()

    def wait(self, condition: Callable[[], bool]) -> None:
        def has_ended() -> bool:
            return any(process.poll() is not None for process in self.processes.values())

        is_reached = wait_until(lambda: has_ended() or condition(), 900) and not has_ended()
        assert is_reached, "\n".join(f"Node {node}:\n{self.read_log(node)[-3000:]}" for node in self.processes)

    def wait_for_log(self, node: int, pattern: str, start: int = 0) -> None:
        self.wait(lambda: re.search(pattern, self.read_log(node)[start:]) is not None)

    def is_ready(self, route: str) -> bool:
        try:
            return all(fetch(url + route) is not None for url in self.urls.values())
        except OSError:
            return False

    def expect_exit(self, node: int, text: str) -> None:
        assert self.processes[node].wait(900) == UNAVAILABLE and text in self.read_log(node), self.read_log(node)
        del self.processes[node]

    def expect_refused_clients(self) -> None:
        for node in self.processes:
            try:
                fetch(f"{self.urls[node]}/settings/public/page")
            except urllib.error.HTTPError as error:
                assert error.code == 503 and b"converting" in error.read(), error.code
            else:
                raise AssertionError(f"Node {node} served a client.")

    def hash_files(self, *, of_cairn: bool) -> dict[Path, str]:
        return fingerprint(path for path in self.folder.glob("nodes/?/d?/*") if (path.name == ".cairn") == of_cairn)

    @contextmanager
    def kill_afterwards(self) -> Iterator[None]:
        try:
            yield
        finally:
            for node in list(self.processes):
                self.kill(node)

    @contextmanager
    def run_minio(self) -> Iterator[None]:
        with self.kill_afterwards():
            for node in NODES:
                self.start(node, MINIO, {})
            self.wait(lambda: self.is_ready("/minio/health/cluster"))
            self.wait(lambda: "16 drives online" in self.workspace.run([PROGRAMS / "mc", "admin", "info", "old"], [0, 1]))
            yield


def write_drives(cluster: Cluster) -> Record:
    with cluster.run_minio():
        fill(cluster.workspace, cluster.urls[1], OBJECTS)
        expected = record(cluster.urls[1])
        command = cluster.build_command(CAIRN, OTHER)
        refusal = cluster.workspace.run(["env", "CAIRN_CONVERT_MINIO=on", *command], [UNAVAILABLE])
        assert "MinIO is still running" in refusal, refusal

    replaced = cluster.folder / "nodes/2/d3"
    shutil.rmtree(replaced)
    replaced.mkdir()

    def is_healed() -> bool:
        """MinIO keeps the file, and sets this field of it in MessagePack."""
        tracker = replaced / ".minio.sys/buckets/.healing.bin"
        return tracker.exists() and b"Finished\xc3" in tracker.read_bytes()

    with cluster.run_minio():
        cluster.wait(is_healed)
    return expected


def convert(cluster: Cluster) -> None:
    for node in NODES:
        cluster.start(node, CAIRN, {} if node == OTHER else CONVERT)
    cluster.expect_exit(OTHER, "set CAIRN_CONVERT_MINIO=on on every node")
    missing = f"waiting for {cluster.urls[OTHER].removeprefix('http://')} to run"
    cluster.wait_for_log(WORKER, missing)
    assert not list(cluster.folder.glob("nodes/?/d?/.cairn")), "A node wrote before all had agreed."

    # The nodes exchange their progress twice a second. Over a fast link, a whole phase could pass unseen, or end before a kill.
    cluster.workspace.run(f"tc qdisc add dev node{WORKER} root tbf rate 100mbit burst 256kb latency 200ms".split())
    cluster.start(OTHER, CAIRN, CONVERT)
    for killed, witness in [(WORKER, OTHER), (OTHER, WORKER)]:
        cluster.wait_for_log(WORKER, HALFWAY)
        seen = len(cluster.read_log(witness))
        cluster.kill(killed)
        cluster.wait_for_log(witness, f"waiting for {cluster.urls[killed].removeprefix('http://')} to respond", seen)
        cluster.expect_refused_clients()
        cluster.start(killed, CAIRN, CONVERT)
    cluster.wait(lambda: cluster.is_ready("/minio/health/ready"))
    assert not any("starts over" in cluster.read_log(node) for node in NODES)
    assert re.search(HALFWAY, cluster.read_log(2)), "The other nodes do not show the progress."
    cluster.workspace.run(f"tc qdisc delete dev node{WORKER} root".split())


def check(cluster: Cluster) -> None:
    expected = write_drives(cluster)
    before = cluster.hash_files(of_cairn=False)
    with cluster.kill_afterwards():
        convert(cluster)
        expect_equal(expected, cluster.urls[OTHER])
        connect(cluster.urls[2]).delete_object(Bucket="plain", Key="copied")
    assert cluster.hash_files(of_cairn=False) == before, "Cairn changed MinIO's files."

    before = cluster.hash_files(of_cairn=True)
    with cluster.run_minio():
        expect_equal(expected, cluster.urls[1])
    assert cluster.hash_files(of_cairn=True) == before, "MinIO changed Cairn's files."

    del expected["plain"]["keys"]["copied"]
    with cluster.kill_afterwards():
        for node in NODES:
            cluster.start(node, CAIRN, CONVERT if node == WORKER else {})
        cluster.wait(lambda: cluster.is_ready("/minio/health/ready"))
        for node in NODES:
            cluster.workspace.run([*cluster.enter(node), CAIRN, "drive", "remove-minio", "--yes", cluster.drives])
        assert {path.name for path in cluster.folder.glob("nodes/?/d?/*")} == {".cairn"}
        expect_equal(expected, cluster.urls[4])


def main() -> None:
    if sys.argv[1:] != ["--isolated"]:
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", "--mount", sys.executable, "-B", __file__, "--isolated"])
    os.environ["no_proxy"] = "*"
    with tempfile.TemporaryDirectory() as folder:
        check(Cluster(Path(folder)))
    print("ok")


if __name__ == "__main__":
    main()
