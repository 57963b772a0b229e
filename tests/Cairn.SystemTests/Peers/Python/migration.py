"""Random operations on MinIO while it replicates into Cairn, then a backup and a restore. All three must hold the same."""

import hashlib
import random
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from xml.etree import ElementTree

from botocore.exceptions import ClientError
from explore import Outcome, explore, read_seeds
from servers import ROOT_PASSWORD, ROOT_USER, Document, S3Client, Workspace, connect, fetch, wait_until

ROUNDS = 10
KINDS = {"put": 5, "multipart": 2, "delete": 3, "undelete": 3, "remove": 1, "tag": 2, "retain": 2, "hold": 2}
CHECKSUMS = ["CRC32", "SHA1", "SHA256", None]
START = datetime.now(UTC).replace(microsecond=0)
# A restore gives versions new ids and dates, and those of several parts another ETag.
NOT_RESTORED = ["VersionId", "LastModified", "ETag"]


@dataclass(frozen=True)
class Step:
    round: int
    kind: str
    key: str
    # The seed of all further choices, such as the version and the content.
    details: int


def generate(chance: random.Random) -> list[Step]:
    keys = [chance.choice(["a b+c", "ü/日本", "100%", "x&y=z"]), "plain"]
    kinds = ["put", *chance.choices(list(KINDS), list(KINDS.values()), k=ROUNDS - 1)]
    return [Step(number, kind, chance.choices(keys, [4, 1])[0], chance.getrandbits(32)) for number, kind in enumerate(kinds)]


def choose_attributes(chance: random.Random) -> Document:
    attributes: Document = {
        "Metadata": {"note": chance.choice(["one", "Two Words", "a=b;c"])},
        "ContentType": "text/plain",
        "CacheControl": "max-age=60",
        "ContentDisposition": 'attachment; filename="a b"',
        "Tagging": chance.choice(["a=1", "a=1&b=x%20y"]),
        "ServerSideEncryption": "AES256",
        "ObjectLockLegalHoldStatus": "ON",
    }
    return {name: value for name, value in attributes.items() if chance.random() < 0.25}


def upload_parts(client: S3Client, target: Document, chance: random.Random) -> None:
    algorithm = chance.choice(CHECKSUMS)
    checked = {} if algorithm is None else {"ChecksumAlgorithm": algorithm}
    upload = target | {"UploadId": client.create_multipart_upload(**target, **checked, **choose_attributes(chance))["UploadId"]}
    parts = []
    for number, size in enumerate([5 << 20, 100] if chance.random() < 0.1 else [100], 1):
        sent = client.upload_part(**upload, **checked, PartNumber=number, Body=chance.randbytes(size))
        parts.append({"PartNumber": number} | {name: sent[name] for name in ("ETag", f"Checksum{algorithm}") if name in sent})
    client.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})


def amend(client: S3Client, version: Document, kind: str, chance: random.Random) -> None:
    if kind == "remove":
        client.delete_object(**version)
    elif kind == "tag":
        client.put_object_tagging(**version, Tagging={"TagSet": [{"Key": chance.choice("ab"), "Value": str(chance.randrange(99))}]})
    elif kind == "hold":
        client.put_object_legal_hold(**version, LegalHold={"Status": chance.choice(["ON", "OFF"])})
    else:
        until = START + timedelta(days=chance.randint(1, 999))
        retention = {"Mode": chance.choice(["GOVERNANCE", "COMPLIANCE"]), "RetainUntilDate": until}
        client.put_object_retention(**version, Retention=retention, BypassGovernanceRetention=True)


def apply(client: S3Client, target: Document, step: Step) -> None:
    chance = random.Random(step.details)
    if step.kind == "put":
        body = chance.randbytes(chance.choice([0, 1, 999, 200_000]))
        client.put_object(**target, Body=body, ChecksumAlgorithm="CRC32", **choose_attributes(chance))
    elif step.kind == "multipart":
        upload_parts(client, target, chance)
    elif step.kind == "delete":
        client.delete_object(**target)
    elif versions := [one for one in list_versions(client, target) if ("Size" not in one) == (step.kind == "undelete")]:
        version = target | {"VersionId": chance.choice(versions)["VersionId"]}
        try:
            amend(client, version, "remove" if step.kind == "undelete" else step.kind, chance)
        except ClientError as refusal:
            if "WORM protected" not in str(refusal):
                raise


def list_versions(client: S3Client, target: Document) -> list[Document]:
    """The newest first. boto3 would put delete markers into a list of their own, and lose their places."""
    url = client.generate_presigned_url("list_object_versions", {"Bucket": target["Bucket"], "Prefix": target["Key"]})
    entries = [{field.tag.partition("}")[2]: field.text for field in entry} for entry in ElementTree.fromstring(fetch(url))]
    # Cairn lists whole seconds, as AWS does. MinIO gives delete markers an empty ETag and a size.
    names = ["VersionId", "IsLatest", "ETag", "Size"]
    return [
        {name: entry[name] for name in (names if entry.get("ETag") else names[:2])} | {"LastModified": str(entry["LastModified"])[:19]}
        for entry in entries
        if "VersionId" in entry
    ]


def describe(client: S3Client, target: Document, ignored: Sequence[str]) -> list[Document]:
    """All that a client can learn about the versions of a key, the newest first."""
    described = []
    for listed in list_versions(client, target):
        fields = dict(listed)
        if "Size" in listed:
            version = target | {"VersionId": listed["VersionId"]}
            read = client.get_object(**version)
            names = ["Metadata", "ContentType", "CacheControl", "ContentDisposition", "ServerSideEncryption", "ObjectLockMode"]
            fields |= {name: read.get(name) for name in [*names, "ObjectLockRetainUntilDate"]}
            fields["Metadata"] = {name.lower(): value for name, value in read["Metadata"].items()}
            fields["Content"] = hashlib.sha256(read["Body"].read()).hexdigest()[:16]
            fields["IsHeld"] = read.get("ObjectLockLegalHoldStatus") == "ON"
            tags = client.get_object_tagging(**version)["TagSet"] if read.get("TagCount") else []
            fields["Tags"] = sorted((tag["Key"], tag["Value"]) for tag in tags)
        described.append({name: value for name, value in fields.items() if name not in ignored})
    return described


def compare(expected: list[Document], found: list[Document]) -> str | None:
    if len(expected) != len(found):
        return f"{len(found)} versions instead of {len(expected)}: {found} instead of {expected}"
    for number, (one, other) in enumerate(zip(expected, found, strict=True)):
        for name in one | other:
            if one.get(name) != other.get(name):
                return f"version {number} from the top has {name} {other.get(name)} instead of {one.get(name)}"
    return None


class Migration:
    def __init__(self, workspace: Workspace, minio_url: str, cairn_url: str) -> None:
        self.workspace, self.cairn_url = workspace, cairn_url
        self.minio, self.cairn = connect(minio_url), connect(cairn_url)
        self.batches = 0
        self.bucket = ""

    def run(self, histories: list[list[Step]]) -> list[Outcome]:
        """Each round runs one step of every history, and waits for its replication. So MinIO's own races do not count."""
        self.create_buckets()
        outcomes = [Outcome() for _ in histories]
        for number in range(ROUNDS):
            steps = [(index, step) for index, history in enumerate(histories) for step in history if step.round == number]
            steps = [(index, step) for index, step in steps if outcomes[index].difference is None]
            for index, step in steps:
                apply(self.minio, {"Bucket": self.bucket, "Key": f"{index}/{step.key}"}, step)
            self.await_equal(outcomes, {index: partial(self.compare_replica, f"{index}/{step.key}") for index, step in steps})
            if number == ROUNDS // 2:
                self.back_up()

        # The second run reads the change log, which is a moment late. So a restore that differs is repeated after another run.
        keys = [{f"{index}/{step.key}" for step in history} for index, history in enumerate(histories)]
        waiting = [index for index, outcome in enumerate(outcomes) if outcome.difference is None]
        for attempt in range(3):
            if not waiting:
                break
            restored = f"{self.bucket}-restored-{attempt}"
            self.back_up()
            self.backup("restore", self.bucket, "--to", restored, "--versions", "--apply")
            for index in waiting:
                outcomes[index].difference = next(filter(None, (self.compare_restored(key, restored) for key in keys[index])), None)
            waiting = [index for index in waiting if outcomes[index].difference is not None]
        return outcomes

    def create_buckets(self) -> None:
        self.batches += 1
        self.bucket = f"batch-{self.batches}"
        for client in self.minio, self.cairn:
            client.create_bucket(Bucket=self.bucket, ObjectLockEnabledForBucket=True)
        # As after an import: the default was set at MinIO after its versions had been written.
        default = {"ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "COMPLIANCE", "Years": 7}}}
        self.cairn.put_object_lock_configuration(Bucket=self.bucket, ObjectLockConfiguration=default)
        target = self.cairn_url.replace("//", f"//{ROOT_USER}:{ROOT_PASSWORD}@") + f"/{self.bucket}"
        kinds = "existing-objects,delete,delete-marker,metadata-sync"
        self.workspace.mc("replicate", "add", f"old/{self.bucket}", "--remote-bucket", target, "--priority", "1", "--replicate", kinds)

        # MinIO may take a new target for offline, and does not retry what fails meanwhile for some minutes.
        def has_arrived() -> bool:
            self.minio.put_object(Bucket=self.bucket, Key="probe", Body=b"")
            return bool(list_versions(self.cairn, {"Bucket": self.bucket, "Key": "probe"}))

        if not wait_until(has_arrived, 120):
            raise TimeoutError("MinIO does not replicate.")

    @staticmethod
    def await_equal(outcomes: list[Outcome], checks: dict[int, Callable[[], str | None]]) -> None:
        def check_all() -> bool:
            for index in list(checks):
                outcomes[index].difference = checks[index]()
                if outcomes[index].difference is None:
                    del checks[index]
            return not checks

        wait_until(check_all, 30)

    def compare_replica(self, key: str) -> str | None:
        target = {"Bucket": self.bucket, "Key": key}
        try:
            difference = compare(describe(self.minio, target, []), describe(self.cairn, target, []))
        except ClientError as failure:
            difference = str(failure)
        return difference and f"The replica of {key}: {difference}"

    def compare_restored(self, key: str, bucket: str) -> str | None:
        saved, restored = (describe(self.cairn, {"Bucket": name, "Key": key}, NOT_RESTORED) for name in (self.bucket, bucket))
        difference = compare(saved, restored)
        return difference and f"The restored {key}: {difference}"

    def back_up(self) -> None:
        self.backup("run", self.bucket)

    def backup(self, command: str, *arguments: str) -> None:
        self.workspace.cairn("backup", command, f"backup-{self.bucket}", *arguments, "--endpoint", self.cairn_url)


def main() -> None:
    seeds = read_seeds(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        with workspace.start_minio() as minio, workspace.start_cairn() as cairn:
            explore(seeds, generate, Migration(workspace, minio, cairn).run, batch_size=50)


if __name__ == "__main__":
    main()
