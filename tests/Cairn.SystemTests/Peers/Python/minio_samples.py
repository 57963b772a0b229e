"""Writes a sample of real MinIO drives for tests/Cairn.UnitTests/MinioDrives, with MinIO's own responses in record.json."""

import argparse
import json
import shutil
import tarfile
import tempfile
from pathlib import Path

import boto3
from minio_store import ENCRYPTIONS, MIB, MINIO, VARIABLES, Record, change, fill, put, record, run_minio
from servers import REGION, ROOT_PASSWORD, ROOT_USER, Workspace, connect, find_port, is_listening, wait_until

# Three data shards do not divide a block evenly.
FIVE_DRIVES = ["d{1...5}"]


def add_tiered_object(workspace: Workspace) -> None:
    with run_minio(workspace, ["tier"]) as tier, run_minio(workspace, FIVE_DRIVES) as url:
        store = connect(url)
        connect(tier).create_bucket(Bucket="cold")
        store.create_bucket(Bucket="unreadable")
        credentials = ["--access-key", ROOT_USER, "--secret-key", ROOT_PASSWORD]
        workspace.mc("ilm", "tier", "add", "minio", "old", "COLD", "--endpoint", tier, "--bucket", "cold", *credentials)
        workspace.mc("ilm", "rule", "add", "old/unreadable", "--prefix", "tiered", "--transition-days", "0", "--transition-tier", "COLD")
        for key in ["tiered", "tiered-and-deleted"]:
            put(store, "unreadable", key, 10)
            assert wait_until(lambda key=key: store.head_object(Bucket="unreadable", Key=key).get("StorageClass") == "COLD", 200)
        store.delete_object(Bucket="unreadable", Key="tiered-and-deleted")


def add_customer_encrypted_object(workspace: Workspace) -> None:
    """MinIO accepts SSE-C only over TLS."""
    port, certificate = find_port(), str(workspace.folder / "public.crt")
    subject = ["-subj", "/CN=minio", "-addext", "subjectAltName=IP:127.0.0.1"]
    workspace.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "private.key", "-out", certificate, *subject])
    command: list[str | Path] = [MINIO, "server", "--address", f"127.0.0.1:{port}", "--certs-dir", ".", *FIVE_DRIVES]
    with workspace.serve(command, VARIABLES, lambda: is_listening(port)):
        store = boto3.Session(ROOT_USER, ROOT_PASSWORD).client("s3", REGION, endpoint_url=f"https://127.0.0.1:{port}", verify=certificate)
        put(store, "unreadable", "sse-c", 10, SSECustomerAlgorithm="AES256", SSECustomerKey="k" * 32)


def write_set(workspace: Workspace) -> Record:
    """Every feature on one erasure set. The folder d1-stale is an earlier copy of d1."""
    with run_minio(workspace, FIVE_DRIVES) as url:
        fill(workspace, url, 0, large=False)
        store = connect(url)
        shutil.copytree(workspace.folder / "d1", workspace.folder / "d1-stale", ignore=shutil.ignore_patterns("tmp"))
        change(workspace, url)
        store.put_object(Bucket="plain", Key="blocks", Body=bytes(range(251)) * (MIB // 250))
        put(store, "versions", "packages", 65_537, **ENCRYPTIONS["s3"])
        expected = record(url)
    add_tiered_object(workspace)
    add_customer_encrypted_object(workspace)
    return expected


def write_pools(workspace: Workspace) -> Record:
    """A pool of two sets and a pool of one set, with two drives in each set."""
    with run_minio(workspace, ["d{1...4}", "d{5...6}"], VARIABLES | {"MINIO_ERASURE_SET_DRIVE_COUNT": "2"}) as url:
        store = connect(url)
        store.create_bucket(Bucket="plain")
        for number in range(20):
            put(store, "plain", f"{number % 3}/{number}", number)
        return record(url)


def write_single(workspace: Workspace) -> Record:
    """Every feature on one drive. The committed sample comes from conda-forge's minio-server 2023.08.23.10.07.06."""
    with run_minio(workspace, ["d1"]) as url:
        fill(workspace, url, 0, large=False)
        return record(url)


def without_temporary_files(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
    return None if ".minio.sys/tmp" in entry.name or ".usage" in entry.name or ".metacache" in entry.name else entry


def main() -> None:
    writers = {"set": write_set, "pools": write_pools, "single": write_single}
    parser = argparse.ArgumentParser(description=__doc__, epilog="MINIO_EXECUTABLE selects another release of MinIO.")
    parser.add_argument("layout", choices=writers)
    parser.add_argument("archive", help="the .tar.gz file to write")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "record.json").write_text(json.dumps(writers[options.layout](Workspace(folder))))
        with tarfile.open(options.archive, "w:gz") as archive:
            for path in [folder / "record.json", *sorted(folder.glob("d[0-9]*"))]:
                archive.add(path, path.name, filter=without_temporary_files)


if __name__ == "__main__":
    main()
