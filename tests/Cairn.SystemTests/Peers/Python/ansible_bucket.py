"""Debian's Ansible creates, reads and removes buckets with their usual settings. A second run changes nothing."""

import json
import tempfile
from pathlib import Path

from servers import KEY_ARN, REGION, ROOT_PASSWORD, ROOT_USER, Document, Workspace, connect

STATEMENT = {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::records/secret/*"}
USUAL = {
    "versioning": True,
    "requester_pays": False,
    "tags": {"team": "storage"},
    "policy": json.dumps({"Version": "2012-10-17", "Statement": [STATEMENT]}),
    "encryption": "AES256",
    "public_access": {"block_public_acls": True, "block_public_policy": True},
    "object_ownership": "BucketOwnerPreferred",
}
WITH_KMS = {"encryption": "aws:kms", "encryption_key_id": KEY_ARN, "bucket_key_enabled": True}


def run_module(workspace: Workspace, url: str, arguments: Document) -> Document:
    target = {"endpoint_url": url, "region": REGION, "access_key": ROOT_USER, "secret_key": ROOT_PASSWORD}
    module = ["-m", "amazon.aws.s3_bucket", "-a", json.dumps(target | {"name": "records"} | arguments)]
    workspace.run(["/usr/bin/ansible", "localhost", *module, "--tree", "results"])
    return dict(json.loads((workspace.folder / "results/localhost").read_text()))


def check(settings: Document, *options: str) -> None:
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        workspace.environment["AWS_EC2_METADATA_DISABLED"] = "true"
        with workspace.start_cairn(*options) as url:
            assert [run_module(workspace, url, settings)["changed"] for _ in range(2)] == [True, False]

            read = run_module(workspace, url, {})
            assert not read["changed"], read
            assert read["versioning"]["Versioning"] == "Enabled", read
            assert read["tags"] == settings["tags"], read
            assert read["policy"]["Statement"] == [STATEMENT], read

            root = connect(url)
            written = root.put_object(Bucket="records", Key="a", Body=b"a")
            assert written["ServerSideEncryption"] == settings["encryption"], written
            assert written.get("SSEKMSKeyId") == settings.get("encryption_key_id"), written

            removal = {"state": "absent", "force": True}
            assert [run_module(workspace, url, removal)["changed"] for _ in range(2)] == [True, False]
            assert root.list_buckets()["Buckets"] == []


def main() -> None:
    check(USUAL)
    check(USUAL | WITH_KMS, "--aws-labels", "on")
    print("ok")


if __name__ == "__main__":
    main()
