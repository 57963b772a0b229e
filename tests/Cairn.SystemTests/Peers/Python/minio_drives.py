"""A real MinIO writes drives in several layouts. After damage within parity, cairn migrate must bring over everything it served."""

import argparse
import json
import os
import shutil
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from minio_store import ENCRYPTIONS, VARIABLES, Record, change, check_identities, compare, damage, fill, fingerprint, put, record, run_minio
from servers import S3Client, Workspace, connect

OBJECTS = int(os.environ.get("MIGRATE_OBJECTS", "20"))
WRONG_KEY = f"first:{'A' * 43}="
FINDINGS = 4


@dataclass(frozen=True)
class Layout:
    drives: list[str]
    variables: dict[str, str] = field(default_factory=dict)
    missing: tuple[int, ...] = ()
    damaged: tuple[int, ...] = ()
    # These drives are restored from a copy that lacks the last changes.
    stale: tuple[int, ...] = ()


LAYOUTS = {
    "one": Layout(["d1"]),
    "four": Layout(["d{1...4}"], missing=(2,), damaged=(3,)),
    "eight": Layout(["d{1...8}"], {"MINIO_STORAGE_CLASS_STANDARD": "EC:2"}, damaged=(8,), stale=(1,)),
    "sets": Layout(["d{1...32}"], missing=(1, 2, 3, 4, 17), damaged=(20, 21), stale=(32,)),
    "pools": Layout(["d{1...4}", "d{5...8}"], missing=(1, 4), stale=(6,)),
}


def fill_copies(store: S3Client) -> None:
    """MinIO's copies inherit some of the source's internal metadata, and a copy onto itself keeps the shards."""
    for old, old_encryption in ENCRYPTIONS.items():
        for new, new_encryption in ENCRYPTIONS.items():
            # MinIO accepts this copy, but then cannot serve it.
            if (old, new) == ("kms", "clear"):
                continue
            for name in ["one-part", "blocks.log", "CRC32"]:
                store.copy_object(Bucket="versions", Key=f"copies/{old}-{new}-{name}", CopySource=f"plain/{old}/{name}", **new_encryption)
        for bucket in ["plain", "versions"]:
            for size in [100, 900_000]:
                address = {"Bucket": bucket, "Key": f"copies/{old}-{size}"}
                put(store, bucket, address["Key"], size, **old_encryption)
                store.copy_object(**address, CopySource=address, MetadataDirective="REPLACE", Metadata={"a": "b"}, **old_encryption)


def write_drives(workspace: Workspace, layout: Layout) -> Record:
    folder = workspace.folder
    with run_minio(workspace, layout.drives, VARIABLES | layout.variables) as url:
        fill(workspace, url, OBJECTS)
        fill_copies(connect(url))
    for number in layout.stale:
        shutil.copytree(folder / f"d{number}", folder / f"stale{number}")
    with run_minio(workspace, layout.drives, VARIABLES | layout.variables) as url:
        change(workspace, url)
        expected = record(url)
        assert not check_identities(url), check_identities(url)
    for number in layout.missing + layout.stale:
        shutil.rmtree(folder / f"d{number}")
    for number in layout.stale:
        (folder / f"stale{number}").rename(folder / f"d{number}")
    for number in layout.damaged:
        damage(folder / f"d{number}")
    return expected


def check_wrong_key(workspace: Workspace, command: list[str], expected: Record) -> None:
    """The report must name exactly the encrypted objects."""
    workspace.environment |= VARIABLES | {"MINIO_KMS_SECRET_KEY": WRONG_KEY}
    lines = workspace.cairn(*command, "--json", exit_codes=[FINDINGS]).split("\n")
    findings = [json.loads(line)["finding"] for line in lines if line.startswith('{"finding"')]
    named = {finding["item"] for finding in findings if "does not decrypt" in finding["message"]}
    histories = {f"{name}/{key}": versions for name, bucket in expected.items() for key, versions in bucket["keys"].items()}
    encrypted = {name for name, versions in histories.items() if any("ServerSideEncryption" in version for version in versions)}
    assert named == encrypted, named ^ encrypted


def check(workspace: Workspace, layout: Layout) -> None:
    expected = write_drives(workspace, layout)
    before = fingerprint(workspace.folder.glob("d[0-9]*"))
    with workspace.start_cairn() as url:
        command = ["migrate", *layout.drives, "--endpoint", url]
        if layout is LAYOUTS["one"]:
            check_wrong_key(workspace, command, expected)
        workspace.environment |= VARIABLES
        workspace.cairn(*command)
        differences = compare(expected, url) + check_identities(url)
        assert not differences, "\n".join([str(layout), *differences[:40]])
    assert fingerprint(workspace.folder.glob("d[0-9]*")) == before, "The migration changed MinIO's files."


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog="MIGRATE_OBJECTS sets the number of random objects.")
    parser.add_argument("layouts", nargs="*", choices=LAYOUTS, help="the default is all of them")
    for name in parser.parse_args().layouts or LAYOUTS:
        with tempfile.TemporaryDirectory() as folder:
            check(Workspace(Path(folder)), LAYOUTS[name])
    print("ok")


if __name__ == "__main__":
    main()
