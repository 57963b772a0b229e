"""Random policies at MinIO, exported and imported. Cairn must decide each request as MinIO does, or have reported that it denies it."""

import json
import random
import tempfile
import zipfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from botocore.exceptions import ClientError
from explore import Outcome, explore, read_seeds
from servers import Document, S3Client, Workspace, connect

BUCKETS = ["alpha", "alpha2", "beta"]
KEYS = ["public/a", "private/b"]
PASSWORD = "user-secret-0123"
OBJECT_ACTIONS = [
    "GetObject", "PutObject", "DeleteObject", "GetObjectVersion", "DeleteObjectVersion", "GetObjectTagging", "PutObjectTagging",
    "DeleteObjectTagging", "GetObjectVersionTagging", "PutObjectVersionTagging", "AbortMultipartUpload", "ListMultipartUploadParts",
]  # fmt: skip
BUCKET_ACTIONS = ["ListBucket", "ListBucketVersions", "GetBucketLocation", "GetBucketVersioning", "ListBucketMultipartUploads"]
WILDCARDS = ["*", "Get*", "Put*", "List*", "Delete*", "*Object", "GetObject*"]
RESOURCES = ["*", "alpha", "alpha/*", "alpha*", "alpha/public/*", "alpha/private/?", "beta", "beta/*", "*/public/*"]
CONDITIONS: list[Document] = [
    {"IpAddress": {"aws:SourceIp": "127.0.0.0/8"}},
    {"NotIpAddress": {"aws:SourceIp": "127.0.0.0/8"}},
    {"Bool": {"aws:SecureTransport": "false"}},
    {"StringLike": {"aws:username": "user*"}},
]
TAGS = {"TagSet": [{"Key": "a", "Value": "1"}]}


@dataclass(frozen=True)
class Target:
    bucket: str
    key: str
    # Ids of the store that is asked. The spare version is there to be deleted.
    version: str
    spare: str
    upload: str


def at(target: Target) -> Document:
    return {"Bucket": target.bucket, "Key": target.key}


REQUESTS: dict[str, Callable[[S3Client, Target], object]] = {
    "get": lambda s3, to: s3.get_object(**at(to))["Body"].read(),
    "head": lambda s3, to: s3.head_object(**at(to)),
    "get version": lambda s3, to: s3.get_object(**at(to), VersionId=to.version)["Body"].read(),
    "put": lambda s3, to: s3.put_object(**at(to), Body=b"x"),
    "delete": lambda s3, to: s3.delete_object(**at(to)),
    "delete version": lambda s3, to: s3.delete_object(**at(to), VersionId=to.spare),
    "get tags": lambda s3, to: s3.get_object_tagging(**at(to)),
    "get tags of version": lambda s3, to: s3.get_object_tagging(**at(to), VersionId=to.version),
    "put tags": lambda s3, to: s3.put_object_tagging(**at(to), Tagging=TAGS),
    "put tags of version": lambda s3, to: s3.put_object_tagging(**at(to), VersionId=to.version, Tagging=TAGS),
    "delete tags": lambda s3, to: s3.delete_object_tagging(**at(to)),
    "start upload": lambda s3, to: s3.create_multipart_upload(**at(to)),
    "list parts": lambda s3, to: s3.list_parts(**at(to), UploadId=to.upload),
    "list": lambda s3, to: s3.list_objects_v2(Bucket=to.bucket, MaxKeys=1),
    "list prefix": lambda s3, to: s3.list_objects_v2(Bucket=to.bucket, Prefix=to.key[:-1], MaxKeys=1),
    "list versions": lambda s3, to: s3.list_object_versions(Bucket=to.bucket, Prefix=to.key[:-1], MaxKeys=1),
    "list uploads": lambda s3, to: s3.list_multipart_uploads(Bucket=to.bucket, MaxUploads=1),
    "head bucket": lambda s3, to: s3.head_bucket(Bucket=to.bucket),
    "get versioning": lambda s3, to: s3.get_bucket_versioning(Bucket=to.bucket),
    "get location": lambda s3, to: s3.get_bucket_location(Bucket=to.bucket),
    "put with tags": lambda s3, to: s3.put_object(**at(to), Body=b"x", Tagging="a=1"),
}
# The words by which the import reports that it denies such a request. A quarter of the histories have one.
REPORTS = {"put with tags": "an upload with tags also needs", "list versions": "a Deny blocks version listings"}


@dataclass(frozen=True)
class Statement:
    holder: str
    document: Document


@dataclass(frozen=True)
class Request:
    name: str
    bucket: str
    key: str


type Step = Statement | Request


def generate_statement(chance: random.Random, effect: str) -> Statement:
    pool = chance.choice([OBJECT_ACTIONS, BUCKET_ACTIONS, OBJECT_ACTIONS + BUCKET_ACTIONS, WILDCARDS])
    actions = chance.sample(pool, chance.randint(1, 3))
    document: Document = {
        "Effect": effect,
        # MinIO cannot export a policy with NotAction.
        "Action": [f"s3:{action}" for action in actions],
        "Resource": [f"arn:aws:s3:::{resource}" for resource in chance.sample(RESOURCES, chance.randint(1, 3))],
    }
    if actions == ["ListBucket"]:
        document["Condition"] = {"StringLike": {"s3:prefix": "public/*"}}
    elif chance.random() < 0.15:
        document["Condition"] = chance.choice(CONDITIONS)
    return Statement(chance.choice(["user", "group"]), document)


def generate(chance: random.Random) -> list[Step]:
    effects = ["Allow"] * chance.randint(1, 4) + ["Deny"] * chance.randint(0, 2)
    names = [name for name in REQUESTS if name not in REPORTS or chance.random() < 0.25]
    requests = [Request(name, chance.choices(BUCKETS, [4, 1, 1])[0], chance.choice(KEYS)) for name in names]
    return [*(generate_statement(chance, effect) for effect in effects), *requests]


class Store:
    def __init__(self, url: str) -> None:
        self.url, self.root = url, connect(url)
        self.targets: dict[tuple[str, str], Target] = {}
        for bucket in BUCKETS:
            self.root.create_bucket(Bucket=bucket)
            self.root.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
            for key in KEYS:
                spare, version = (self.root.put_object(Bucket=bucket, Key=key, Body=b"x")["VersionId"] for _ in range(2))
                upload = self.root.create_multipart_upload(Bucket=bucket, Key=key)["UploadId"]
                self.targets[bucket, key] = Target(bucket, key, version, spare, upload)

    def allows(self, client: S3Client, request: Request) -> bool:
        target = self.targets[request.bucket, request.key]
        try:
            response = REQUESTS[request.name](client, target)
        except ClientError as refusal:
            if refusal.response["ResponseMetadata"]["HTTPStatusCode"] != 403:
                raise
            if refusal.response["Error"]["Code"] not in ("AccessDenied", "403"):
                raise
            return False
        if request.name in ("put", "put with tags", "delete") and isinstance(response, dict):
            self.root.delete_object(**at(target), VersionId=response["VersionId"])
        return True


class Permissions:
    def __init__(self, workspace: Workspace, minio: Store, cairn: Store) -> None:
        self.workspace, self.minio, self.cairn = workspace, minio, cairn
        self.users = 0

    def run(self, histories: list[list[Step]]) -> list[Outcome]:
        users = [f"user{self.users + index}" for index in range(len(histories))]
        self.users += len(histories)
        self.create_users(dict(zip(users, histories, strict=True)))
        self.workspace.mc("admin", "cluster", "iam", "export", "old", "--output", f"export-{self.users}.zip")
        report = self.workspace.cairn("admin", "import", f"export-{self.users}.zip", "--endpoint", self.cairn.url).splitlines()
        return [self.check(user, history, report) for user, history in zip(users, histories, strict=True)]

    def create_users(self, histories: dict[str, list[Step]]) -> None:
        """One import into MinIO takes the place of five commands for each user."""
        files: dict[str, Document] = {name: {} for name in ("policies", "users", "groups", "user_mappings", "group_mappings")}
        for user, history in histories.items():
            files["users"][user] = {"secretKey": PASSWORD, "status": "enabled"}
            files["groups"][f"{user}s"] = {"version": 1, "status": "enabled", "members": [user]}
            for holder, name in ("user", user), ("group", f"{user}s"):
                if statements := [step.document for step in history if isinstance(step, Statement) and step.holder == holder]:
                    files["policies"][f"{user}-{holder}"] = {"Version": "2012-10-17", "Statement": statements}
                    files[f"{holder}_mappings"][name] = {"version": 1, "policy": f"{user}-{holder}"}
        with zipfile.ZipFile(self.workspace.folder / "users.zip", "w") as archive:
            for name, content in files.items():
                archive.writestr(f"iam-assets/{name}.json", json.dumps(content))
        self.workspace.mc("admin", "cluster", "iam", "import", "old", "users.zip")

    def check(self, user: str, history: list[Step], report: list[str]) -> Outcome:
        notes = [line for line in report if line.startswith("note") and f" {user}-" in line]
        there, here = (connect(store.url, user, PASSWORD) for store in (self.minio, self.cairn))
        outcome = Outcome()
        for request in (step for step in history if isinstance(step, Request)):
            expected, found = self.minio.allows(there, request), self.cairn.allows(here, request)
            if expected == found:
                continue
            outcome.report = next((note for note in notes if expected and request.name in REPORTS and REPORTS[request.name] in note), None)
            if outcome.report is None:
                return Outcome("\n".join([f"Only {'MinIO' if expected else 'Cairn'} allows {request}.", *notes]))
        return outcome


def main() -> None:
    seeds = read_seeds(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        with workspace.start_minio() as minio, workspace.start_cairn() as cairn:
            explore(seeds, generate, Permissions(workspace, Store(minio), Store(cairn)).run, batch_size=50)


if __name__ == "__main__":
    main()
