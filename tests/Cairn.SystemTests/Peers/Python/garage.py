"""Garage ignores If-None-Match and SSE-S3. A backup to it and a replication to it must say so."""

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from servers import PROGRAMS, REGION, Workspace, connect, find_port, is_listening, wait_until

ACCESS_KEY, SECRET_KEY = "GK" + "1" * 24, "2" * 64
RULE = "<Status>Enabled</Status><Destination><Bucket>arn:aws:s3:::far</Bucket></Destination>"
CONFIGURATION = """
metadata_dir = "garage/metadata"
data_dir = "garage/data"
replication_factor = 1
rpc_bind_addr = "127.0.0.1:{rpc}"
rpc_public_addr = "127.0.0.1:{rpc}"
rpc_secret = "{secret}"

[s3_api]
s3_region = "{region}"
api_bind_addr = "127.0.0.1:{port}"
"""


@contextmanager
def run_garage(workspace: Workspace, buckets: list[str]) -> Iterator[str]:
    garage, port = PROGRAMS / "garage", find_port()
    (workspace.folder / "garage.toml").write_text(CONFIGURATION.format(rpc=find_port(), port=port, region=REGION, secret=SECRET_KEY))
    workspace.environment |= {"GARAGE_CONFIG_FILE": f"{workspace.folder}/garage.toml", "RUST_LOG": "error"}
    with workspace.serve([garage, "server"], {}, lambda: is_listening(port)):
        workspace.run([garage, "layout", "assign", "--zone", "here", "--capacity", "1G", workspace.run([garage, "node", "id", "-q"])[:16]])
        workspace.run([garage, "layout", "apply", "--version", "1"])
        workspace.run([garage, "key", "import", "--yes", ACCESS_KEY, SECRET_KEY])
        for bucket in buckets:
            workspace.run([garage, "bucket", "create", bucket])
            workspace.run([garage, "bucket", "allow", "--read", "--write", "--owner", bucket, "--key", ACCESS_KEY])
        yield f"http://127.0.0.1:{port}"


def check(workspace: Workspace, url: str, far: str) -> None:
    store, endpoint = connect(url), ["--endpoint", url]
    store.create_bucket(Bucket="photos")
    store.put_object(Bucket="photos", Key="plain", Body=b"text")
    output = workspace.cairn("backup", "run", f"{far}/backup", "photos", *endpoint)
    assert "ignores If-None-Match" in output, output
    workspace.cairn("backup", "restore", f"{far}/backup", "photos", "--to", "restored", "--apply", *endpoint)
    assert store.get_object(Bucket="restored", Key="plain")["Body"].read() == b"text"

    (workspace.folder / "secret").write_text(SECRET_KEY)
    (workspace.folder / "rules.xml").write_text(f"<ReplicationConfiguration><Rule>{RULE}</Rule></ReplicationConfiguration>")
    workspace.cairn("admin", "replication", "add", "photos", far, "--target-key", ACCESS_KEY, "--secret-file", "secret", *endpoint)
    workspace.cairn("admin", "replication", "rules", "photos", "rules.xml", *endpoint)
    store.put_object(Bucket="photos", Key="secret", Body=b"text", ServerSideEncryption="AES256")

    def read_status() -> str:
        return workspace.cairn("admin", "replication", "status", *endpoint, exit_codes=range(5))

    assert wait_until(lambda: "ignores x-amz-server-side-encryption" in read_status(), 120), read_status()
    assert "Replication of photos" in workspace.cairn("admin", "doctor", *endpoint, exit_codes=[4])


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        workspace.environment |= {"TARGET_ACCESS_KEY_ID": ACCESS_KEY, "TARGET_SECRET_ACCESS_KEY": SECRET_KEY}
        with run_garage(workspace, ["far"]) as garage, workspace.start_cairn() as url:
            check(workspace, url, f"{garage}/far")
    print("ok")


if __name__ == "__main__":
    main()
