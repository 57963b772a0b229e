"""The storage classes and key ARNs that boto3 sends survive each way of copying a bucket to another store."""

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import urllib3

from servers import KEY, KEY_ARN, ROOT_PASSWORD, ROOT_USER, S3Client, Workspace, connect, find_port, wait_until

ON = ("--aws-labels", "on", "--lifecycle-day-seconds", "2")
BODIES = {"form": b"form", "large": os.urandom(7 << 20), "parts": os.urandom(9 << 20), "aging": os.urandom(200_000)}
WRITTEN = {"form": "ONEZONE_IA", "large": "STANDARD_IA", "parts": "INTELLIGENT_TIERING", "aging": "STANDARD"}
AGED = WRITTEN | {"aging": "GLACIER_IR"}
TRANSITIONS = [{"Days": 0, "StorageClass": "GLACIER_IR"}]


@contextmanager
def start(*options: str, tables_port: int | None = None) -> Iterator[tuple[Workspace, str, S3Client]]:
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        (workspace.folder / "secret").write_text(ROOT_PASSWORD)
        (workspace.folder / "key").write_text(KEY)
        (workspace.folder / "cairn/drive").mkdir(parents=True)
        with workspace.start_cairn(*options, tables_port=tables_port) as url:
            yield workspace, url, connect(url)


def fill(s3: S3Client) -> None:
    s3.create_bucket(Bucket="data")
    kms = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": KEY_ARN}
    for key in ("large", "parts", "aging"):
        s3.put_object(Bucket="data", Key=key, Body=BODIES[key], StorageClass=WRITTEN[key], **kms)
    field = {"x-amz-storage-class": WRITTEN["form"]}
    form = s3.generate_presigned_post("data", "form", dict(field), [field])
    assert urllib3.request("POST", form["url"], fields=form["fields"] | {"file": ("a", BODIES["form"])}).status == 204


def age(s3: S3Client) -> None:
    rule = {"ID": "cool", "Status": "Enabled", "Filter": {"Prefix": "aging"}, "Transitions": TRANSITIONS}
    s3.put_bucket_lifecycle_configuration(Bucket="data", LifecycleConfiguration={"Rules": [rule]})
    expect(s3, AGED)


def expect(s3: S3Client, classes: dict[str, str], key_id: str | None = KEY_ARN) -> None:
    def read() -> dict[str, str]:
        return {item["Key"]: item["StorageClass"] for item in s3.list_objects_v2(Bucket="data").get("Contents", [])}

    assert wait_until(lambda: bool(s3.list_buckets()["Buckets"]) and read() == classes, 60), read()
    assert all(s3.get_object(Bucket="data", Key=key)["Body"].read() == body for key, body in BODIES.items())
    assert s3.head_object(Bucket="data", Key="aging").get("SSEKMSKeyId") == key_id


def check_sites() -> None:
    """The second site has labels off."""
    east, west = (f"127.0.0.1:{find_port()}" for _ in range(2))
    with (
        start(*ON, "--federation", "on", "--site", "east", "--site-address", east) as (_, _, first),
        start(*ON[2:], "--federation", "on", "--site", "west", "--site-address", west, "--site-seeds", east) as second,
    ):
        fill(first)
        expect(second[2], WRITTEN)
        age(first)
        expect(second[2], AGED)


def check_replication(classes: dict[str, str], *target_options: str) -> None:
    with start(*ON) as (workspace, url, source), start(*target_options) as (_, target_url, target):
        fill(source)
        target.create_bucket(Bucket="data")
        key = ["--target-key", ROOT_USER, "--secret-file", "secret"]
        workspace.cairn("admin", "replication", "add", "data", f"{target_url}/data", *key, "--endpoint", url)
        enabled = {"Status": "Enabled"}
        rule = enabled | {"Destination": {"Bucket": "arn:aws:s3:::data"}, "ExistingObjectReplication": enabled}
        source.put_bucket_replication(Bucket="data", ReplicationConfiguration={"Role": "", "Rules": [rule]})
        expect(target, classes, key_id=None)


def check_bucket_backup() -> None:
    """The second run has to notice the transition. The target's days are too long for it to apply the rule."""
    with start(*ON) as (workspace, url, source), start(*ON[:2]) as (_, target_url, target):
        fill(source)
        workspace.cairn("backup", "run", "saved", "--endpoint", url)
        age(source)
        workspace.cairn("backup", "run", "saved", "--endpoint", url)
        workspace.cairn("backup", "restore", "saved", "data", "--apply", "--endpoint", target_url)
        expect(target, AGED)


def check_store_backup() -> None:
    """The restored store has labels off."""
    with tempfile.TemporaryDirectory() as saved:
        key = ("--backup-key-file", "key")
        with start(*ON, *key, "--backup-to", saved, "--backup-every", "2s") as (workspace, _, source):

            def count_runs() -> int:
                return (workspace.folder / "cairn.log").read_text().count("BackupRun succeeded")

            def await_whole_run() -> None:
                wanted = count_runs() + 2
                assert wait_until(lambda: count_runs() >= wanted, 120)

            fill(source)
            await_whole_run()
            age(source)
            await_whole_run()
        with start(*key, "--restore-from", saved) as (_, _, target):
            expect(target, AGED)


def check_migration_and_export() -> None:
    with start(*ON) as (workspace, url, source), start(*ON[:2]) as (_, target_url, target):
        fill(source)
        age(source)
        workspace.environment |= {"SOURCE_ACCESS_KEY_ID": ROOT_USER, "SOURCE_SECRET_ACCESS_KEY": ROOT_PASSWORD}
        workspace.cairn("migrate", url, "--endpoint", target_url)
        expect(target, AGED, key_id="arn:aws:kms:first")

        (workspace.folder / "store.yaml").write_text(workspace.cairn("export", "--endpoint", target_url))
        target.delete_bucket_lifecycle(Bucket="data")
        workspace.cairn("apply", "store.yaml", "--endpoint", target_url)
        assert target.get_bucket_lifecycle_configuration(Bucket="data")["Rules"][0]["Transitions"] == TRANSITIONS


def check_inventory() -> None:
    port = find_port()
    with start(*ON, tables_port=port) as (workspace, url, source):

        def shows(storage_class: str) -> bool:
            query = "SELECT storage_class, kms_key_arn FROM bucket_inventory('data') WHERE key = 'aging'"
            row = workspace.cairn("sql", query, "--endpoint", f"http://127.0.0.1:{port}", exit_codes=range(5))
            return storage_class in row and KEY_ARN in row

        fill(source)
        workspace.cairn("admin", "inventory", "enable", "data", "--endpoint", url)
        assert wait_until(lambda: shows("STANDARD"), 60)
        age(source)
        assert wait_until(lambda: shows("GLACIER_IR"), 60)


def main() -> None:
    check_sites()
    check_replication(WRITTEN, *ON)
    check_replication(dict.fromkeys(WRITTEN, "STANDARD"))
    check_bucket_backup()
    check_store_backup()
    check_migration_and_export()
    check_inventory()
    print("ok")


if __name__ == "__main__":
    main()
