"""Cairn starts on the drives of a real MinIO, with the same arguments and one more variable, and must serve the same data and users."""

import argparse
import os
import re
import shutil
import subprocess
import tempfile
import urllib.error
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from minio_store import VARIABLES, Record, check_identities, compare, damage, fill, fingerprint, put, record, run_minio
from servers import ROOT_PASSWORD, ROOT_USER, Workspace, connect, fetch, find_port

OBJECTS = int(os.environ.get("MIGRATE_OBJECTS", "50"))
CONVERT = {"CAIRN_CONVERT_MINIO": "on"}
UNAVAILABLE, FINDINGS = 3, 4


class Store:
    """The drives that MinIO and Cairn run on in turn."""

    def __init__(self, folder: Path, drives: str) -> None:
        self.workspace, self.folder, self.drives = Workspace(folder), folder, drives
        self.url = f"http://127.0.0.1:{find_port()}"
        self.command = [os.environ["CAIRN_EXECUTABLE"], "server", "--address", self.url.removeprefix("http://"), drives]
        self.workspace.environment = {name: value for name, value in self.workspace.environment.items() if "CAIRN" not in name} | VARIABLES

    def read_log(self) -> str:
        return (self.folder / "cairn.log").read_text()

    def hash_files(self, *, of_cairn: bool) -> dict[Path, str]:
        return fingerprint(path for path in self.folder.glob("d[0-9]/*") if (path.name == ".cairn") == of_cairn)

    def expect_refusal(self, variables: dict[str, str], exit_code: int, text: str) -> None:
        environment = self.workspace.environment | variables
        done = subprocess.run(self.command, env=environment, cwd=self.folder, capture_output=True, text=True, check=False, timeout=900)
        assert done.returncode == exit_code and text in done.stderr, (done.returncode, done.stderr[-4000:])

    @contextmanager
    def run_cairn(self, variables: dict[str, str]) -> Iterator[None]:
        with self.workspace.serve(self.command, variables, lambda: fetch(f"{self.url}/minio/health/ready") is not None):
            yield

    def kill_conversion(self) -> None:
        """Kills Cairn once a refused client sees that it has copied something."""

        def has_copied() -> bool:
            try:
                fetch(f"{self.url}/settings/public/page")
            except urllib.error.HTTPError as error:
                assert error.code == 503, error.code
                return re.search(rb"It has (copied [1-9]|compared)", error.read()) is not None
            assert "It has compared" in self.read_log(), "A client was served before the comparison."
            return True

        with self.workspace.serve(self.command, CONVERT, has_copied):
            pass


def expect_equal(expected: Record, url: str) -> None:
    assert {bucket["Name"] for bucket in connect(url).list_buckets()["Buckets"]} - {"cairn-tables"} == set(expected)
    differences = compare(expected, url) + check_identities(url)
    assert len(fetch(f"{url}/settings/public/page")) == 9
    assert not differences, "\n".join(differences[:40])


def write_drives(store: Store) -> Record:
    with run_minio(store.workspace, [store.drives]) as url:
        fill(store.workspace, url, OBJECTS)
        store.expect_refusal(CONVERT, UNAVAILABLE, "MinIO is still running")
        return record(url)


def convert(store: Store, expected: Record, before: dict[Path, str]) -> None:
    with store.run_cairn(CONVERT):
        expect_equal(expected, store.url)
        assert "To go back" in store.read_log()
        connect(store.url).delete_object(Bucket="plain", Key="copied")
    assert store.hash_files(of_cairn=False) == before, "Cairn changed MinIO's files."


@contextmanager
def go_back(store: Store, expected: Record) -> Iterator[str]:
    before = store.hash_files(of_cairn=True)
    with run_minio(store.workspace, [store.drives]) as url:
        expect_equal(expected, url)
        yield url
    assert store.hash_files(of_cairn=True) == before, "MinIO changed Cairn's files."


def check_one_drive(folder: Path) -> None:
    """A wrong key comes first. After a rollback without writes, MinIO's files can still be removed."""
    store = Store(folder, "d1")
    expected = write_drives(store)
    before = store.hash_files(of_cairn=False)
    store.expect_refusal({}, UNAVAILABLE, "set CAIRN_CONVERT_MINIO=on")
    store.expect_refusal(CONVERT | {"MINIO_KMS_SECRET_KEY": f"first:{'A' * 43}="}, FINDINGS, "MINIO_KMS_SECRET_KEY")
    report = (folder / "d1/.cairn/report.txt").read_text()
    assert "PROBLEM  plain/s3/headers" in report and "plain/clear/headers" not in report and "--rules" not in report, report[-4000:]
    convert(store, expected, before)
    with go_back(store, expected):
        store.workspace.cairn("drive", "remove-minio", "--yes", store.drives, exit_codes=[UNAVAILABLE])
    with store.run_cairn(CONVERT):
        store.workspace.cairn("drive", "remove-minio", "--yes", store.drives)
    assert os.listdir(folder / "d1") == [".cairn"]
    del expected["plain"]["keys"]["copied"]
    with store.run_cairn({}):
        expect_equal(expected, store.url)


def check_four_drives(folder: Path) -> None:
    """One drive is missing, one is damaged, and the conversion is killed. After a rollback, MinIO gets a new object."""
    store = Store(folder, "d{1...4}")
    expected = write_drives(store)
    shutil.rmtree(folder / "d2")
    damage(folder / "d3")
    before = store.hash_files(of_cairn=False)
    store.kill_conversion()
    convert(store, expected, before)
    assert "starts over" not in store.read_log()
    store.workspace.cairn("inspect", "--quick", store.drives)
    # MinIO itself fails some reads with one drive missing and one damaged. Flipping the same bits again undoes the damage.
    damage(folder / "d3")
    with go_back(store, expected) as url:
        put(connect(url), "plain", "after-rollback", 7)
    store.expect_refusal(CONVERT, UNAVAILABLE, "have changed since the conversion")
    store.workspace.cairn("drive", "remove-minio", "--yes", store.drives, exit_codes=[FINDINGS])
    with store.run_cairn({"CAIRN_CONVERT_MINIO": "keep"}):
        assert connect(store.url).list_objects_v2(Bucket="plain", Prefix="copied")["KeyCount"] == 0
        store.workspace.environment |= {"CAIRN_ROOT_USER": ROOT_USER, "CAIRN_ROOT_PASSWORD": ROOT_PASSWORD}
        store.workspace.cairn("migrate", store.drives, "--no-delete", "--after-switch", "--bucket", "plain", "--endpoint", store.url)
        assert connect(store.url).head_object(Bucket="plain", Key="after-rollback")["ContentLength"] == 7


def main() -> None:
    checks = {"one": check_one_drive, "four": check_four_drives}
    parser = argparse.ArgumentParser(description=__doc__, epilog="MIGRATE_OBJECTS sets the number of random objects.")
    parser.add_argument("layouts", nargs="*", choices=checks, help="the default is all of them")
    for name in parser.parse_args().layouts or checks:
        with tempfile.TemporaryDirectory() as folder:
            checks[name](Path(folder))
    print("ok")


if __name__ == "__main__":
    main()
