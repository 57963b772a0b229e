"""Runs `cairn migrate` against a MinIO that is being written to, and against Garage. MIGRATE_OBJECTS sets the number of objects."""

import json
import os
import random
import subprocess
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import garage
from minio_store import (
    FUTURE,
    HEADERS,
    MIB,
    THREADS,
    VARIABLES,
    change,
    check_identities,
    compare,
    fill,
    put,
    put_parts,
    record,
    run_minio,
    secret_of,
)
from servers import ROOT_PASSWORD, ROOT_USER, Document, Workspace, connect, wait_until

OBJECTS = int(os.environ.get("MIGRATE_OBJECTS", "300"))
BUCKETS = ["plain", "versions"]
FINDINGS = 4


def use_source(workspace: Workspace, access_key: str, secret_key: str) -> None:
    """`cairn diff` calls its second server the target."""
    for side in ["SOURCE", "TARGET"]:
        workspace.environment |= {f"{side}_ACCESS_KEY_ID": access_key, f"{side}_SECRET_ACCESS_KEY": secret_key}


def migrate(workspace: Workspace, old: str, new: str, *options: str, exit_code: int = 0) -> Document:
    """Returns the summary, with the names of the items that have problems."""
    output = workspace.cairn("migrate", old, "--endpoint", new, "--json", *options, exit_codes=[exit_code])
    assert secret_of("") not in output
    lines = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    problems = [line["finding"]["item"] for line in lines[1:-1] if line["finding"]["kind"].endswith("Problem")]
    return {**lines[-1]["summary"], "problems": sorted(problems)}


def write_until(stop: threading.Event, url: str) -> None:
    store, chance = connect(url), random.Random(1)
    while not stop.wait(0.02):
        bucket, key = chance.choice(BUCKETS), f"busy/{chance.randrange(20)}"
        version = put(store, bucket, key, chance.randrange(5000)).get("VersionId", "null")
        action = chance.randrange(5)
        if action == 0:
            store.delete_object(Bucket=bucket, Key=key)
        elif action == 1:
            versions = store.list_object_versions(Bucket=bucket, Prefix=key)
            victim = chance.choice(versions["Versions"] + versions.get("DeleteMarkers", []))
            store.delete_object(Bucket=bucket, Key=victim["Key"], VersionId=victim["VersionId"])
        elif action == 2:
            store.put_object_tagging(Bucket=bucket, Key=key, Tagging={"TagSet": [{"Key": "version", "Value": version}]})


def kill_midway(workspace: Workspace, old: str, new: str) -> None:
    store = connect(new)

    def has_begun() -> bool:
        names = [bucket["Name"] for bucket in store.list_buckets()["Buckets"]]
        return "plain" in names and store.list_objects_v2(Bucket="plain")["KeyCount"] > 5

    command = [os.environ["CAIRN_EXECUTABLE"], "migrate", old, "--endpoint", new, "--rules", "never"]
    with subprocess.Popen(command, env=workspace.environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        wait_until(lambda: process.poll() is not None or has_begun(), 900)
        process.kill()


def check_diff(workspace: Workspace, old: str, new: str) -> None:
    def diff(bucket: str, exit_code: int) -> str:
        return workspace.cairn("diff", f"s3://{bucket}", f"{old}/{bucket}", "--download", "--endpoint", new, exit_codes=[exit_code])

    for bucket in BUCKETS:
        diff(bucket, 0)
    connect(new).put_object(Bucket="plain", Key="copied", Body=b"x" * 50)
    assert "copied" in diff("plain", FINDINGS)
    assert migrate(workspace, old, new, "--bucket", "plain", exit_code=FINDINGS)["problems"] == ["plain/copied"]
    assert connect(new).get_object(Bucket="plain", Key="copied")["Body"].read() == b"x" * 50


def check_minio(workspace: Workspace, old: str, new: str) -> None:
    source, target, stop = connect(old), connect(new), threading.Event()
    use_source(workspace, ROOT_USER, ROOT_PASSWORD)
    with ThreadPoolExecutor(1) as thread:
        writer = thread.submit(write_until, stop, old)
        try:
            kill_midway(workspace, old, new)
            early = migrate(workspace, old, new, "--rules", "never", exit_code=FINDINGS)
        finally:
            stop.set()
        writer.result()
    assert {"lifecycle of bucket settings", "quota of bucket settings"} <= set(early["problems"]), early
    assert "Rule" not in target.get_object_lock_configuration(Bucket="locked")["ObjectLockConfiguration"]

    change(workspace, old)
    source.put_object_legal_hold(Bucket="locked", Key="held", LegalHold={"Status": "OFF"})
    source.put_object_retention(Bucket="locked", Key="free", Retention={"Mode": "GOVERNANCE", "RetainUntilDate": FUTURE})
    source.put_object_retention(Bucket="locked", Key="governance", Retention={}, BypassGovernanceRetention=True)
    migrate(workspace, old, new, "--overwrite-settings", "--compare-content")
    # A delete marker with the ID null could be a client's, so the migration only reports it.
    target.delete_object(Bucket="suspended", Key="deleted", VersionId="null")
    # The migration adds the actions that a policy implies in MinIO.
    differences = compare(record(old), new, ignore=["Action"]) + check_identities(new)
    assert not differences, "\n".join(differences[:30])
    assert "1.00 GiB" in workspace.cairn("admin", "quota", "show", "settings", "--endpoint", new)
    assert target.head_object(Bucket="versions", Key="kms/parts", PartNumber=1)["ContentLength"] == 5 * MIB + 1
    assert "Uploads" not in target.list_multipart_uploads(Bucket="plain")
    again = migrate(workspace, old, new)
    assert [again[name] for name in ["copiedVersions", "updatedVersions", "deletedVersions", "replacedIds"]] == [0] * 4, again
    check_diff(workspace, old, new)

    workspace.mc("admin", "user", "add", "old", "bob", secret_of("rotated"))
    workspace.mc("admin", "policy", "detach", "old", "readwrite", "--user", "alice")
    assert migrate(workspace, old, new, "--bucket", "settings", exit_code=FINDINGS)["problems"] == ["user alice", "user bob"]

    # Cairn's built-in policy of this name would allow more than the redefined one.
    statement = {"Effect": "Allow", "Action": ["s3:GetObject"], "Resource": ["arn:aws:s3:::*"]}
    (workspace.folder / "narrow.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    workspace.mc("admin", "policy", "create", "old", "readwrite", "narrow.json")
    workspace.mc("admin", "user", "add", "old", "carol", secret_of("carol"))
    workspace.mc("admin", "policy", "attach", "old", "readwrite", "--user", "carol")
    assert "permissions of user carol" in migrate(workspace, old, new, "--bucket", "settings", exit_code=FINDINGS)["problems"]
    users = json.loads(workspace.cairn("admin", "user", "list", "--json", "--endpoint", new))
    assert [user["policies"] for user in users if user["name"] == "carol"] == [[]], users


def check_garage(workspace: Workspace, minio: str, old: str, new: str) -> None:
    original, source, target = connect(minio), connect(old, garage.ACCESS_KEY, garage.SECRET_KEY), connect(new)

    def copy(bucket: str, key: str) -> None:
        source.put_object(Bucket=bucket, Key=key, Body=original.get_object(Bucket=bucket, Key=key)["Body"].read())

    for bucket in BUCKETS:
        keys = list(original.get_paginator("list_objects_v2").paginate(Bucket=bucket).search("Contents[].Key"))
        with ThreadPoolExecutor(THREADS) as threads:
            list(threads.map(copy, [bucket] * len(keys), keys))
    put_parts(source, "plain", "parts", {1: 5 * MIB + 3, 2: 10}, ChecksumAlgorithm="CRC32", **HEADERS)
    put_parts(source, "plain", "whole-checksum", {1: 5 * MIB, 2: 10}, ChecksumAlgorithm="CRC32", ChecksumType="FULL_OBJECT")
    put_parts(source, "plain", "parts-below-the-limit", {1: 5000, 2: 5000})

    use_source(workspace, garage.ACCESS_KEY, garage.SECRET_KEY)
    assert migrate(workspace, old, new)["copiedVersions"] > OBJECTS * 0.9
    expected, actual = (store.head_object(Bucket="plain", Key="parts") for store in [source, target])
    assert all(expected[name] == actual[name] for name in [*HEADERS, "ETag", "LastModified"]), (expected, actual)
    source.delete_object(Bucket="plain", Key="noise.log")
    again = migrate(workspace, old, new)
    assert (again["copiedVersions"], again["deletedVersions"]) == (0, 1), again
    check_diff(workspace, old, new)


def check_drives(workspace: Workspace, new: str) -> None:
    """A run from the stopped MinIO's drives must recognize the copies that came from its API."""
    workspace.environment |= VARIABLES
    connect(new).delete_object(Bucket="plain", Key="copied")
    assert migrate(workspace, "minio{1...2}", new, "--no-identities", exit_code=FINDINGS)["problems"] == ["plain/copied"]
    summary = migrate(workspace, "minio{1...2}", new, "--no-identities", "--after-switch")
    assert [summary[name] for name in ["copiedVersions", "updatedVersions", "deletedVersions"]] == [1, 0, 0], summary


def main() -> None:
    with tempfile.TemporaryDirectory() as first, tempfile.TemporaryDirectory() as second:
        workspace, other = Workspace(Path(first)), Workspace(Path(second))
        with run_minio(workspace, ["minio{1...2}"]) as minio:
            fill(workspace, minio, OBJECTS)
            with workspace.start_cairn() as new:
                check_minio(workspace, minio, new)
            with garage.run_garage(other, BUCKETS) as old, other.start_cairn() as new:
                check_garage(other, minio, old, new)
        with workspace.start_cairn() as new:
            check_drives(workspace, new)
    print("ok")


if __name__ == "__main__":
    main()
