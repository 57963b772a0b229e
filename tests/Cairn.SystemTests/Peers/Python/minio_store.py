"""Fills a real MinIO with every feature that a migration must carry, records its responses, and compares another server with them."""

import hashlib
import json
import os
import random
from base64 import b64encode
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path

from botocore.exceptions import ClientError
from servers import KEY, PROGRAMS, ROOT_PASSWORD, ROOT_USER, Document, S3Client, Workspace, connect, fetch, find_port

KIB, MIB = 1 << 10, 1 << 20
THREADS = 4
MINIO = os.environ.get("MINIO_EXECUTABLE", PROGRAMS / "minio")
VARIABLES = {
    "MINIO_ROOT_USER": ROOT_USER,
    "MINIO_ROOT_PASSWORD": ROOT_PASSWORD,
    "MINIO_UPDATE": "off",
    "MINIO_BROWSER": "off",
    # MinIO otherwise refuses drives on the root file system.
    "MINIO_CI_CD": "on",
    "MINIO_KMS_SECRET_KEY": f"first:{KEY}",
    "MINIO_COMPRESSION_ENABLE": "on",
    "MINIO_COMPRESSION_ALLOW_ENCRYPTION": "on",
    "MINIO_COMPRESSION_EXTENSIONS": ".log",
    "MINIO_COMPRESSION_MIME_TYPES": "text/x-log",
}
# The sizes around MinIO's two inline limits, its encryption package and its block.
SIZES = [0, 1, *(size + step for size in [16 * KIB, 64 * KIB, 128 * KIB, 256 * KIB, MIB] for step in [-1, 0, 1]), 9 * MIB]
KEYS = ["dir/", "dir/file", "dir-1", "dir0", "deep/er/", '<&> "+%20', "größe/日本語\u2028", "\uff21", "\U0001f600"]
ENCRYPTIONS: dict[str, Document] = {
    "clear": {},
    "s3": {"ServerSideEncryption": "AES256"},
    "kms": {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "first", "SSEKMSEncryptionContext": b64encode(b'{"team":"a&b"}').decode()},
}
HEADERS: Document = {
    "ContentType": "image/png",
    "CacheControl": "max-age=60",
    "ContentDisposition": 'attachment; filename="a.png"',
    "ContentEncoding": "identity",
    "ContentLanguage": "de",
    "Metadata": {"color": "dark blue", "two-words": "x"},
}
CHECKSUMS = ["CRC32", "SHA1", "SHA256"]
FUTURE = datetime(2099, 1, 2, 3, 4, 5, tzinfo=UTC)
# Whether each access key may list the buckets "plain" and "versions". Its secret is secret_of(key).
ACCESS = {
    "alice": (True, True),
    "bob": (True, False),
    "disabled": (False, False),
    "alice-inherits": (True, True),
    "alice-limited": (True, False),
    "root-limited": (True, False),
}
RESPONSE_FIELDS = [
    *HEADERS,
    *(f"Checksum{name}" for name in [*CHECKSUMS, "CRC32C", "CRC64NVME"]),
    *["ETag", "ContentLength", "ExpiresString", "ServerSideEncryption"],
    *["ObjectLockMode", "ObjectLockRetainUntilDate", "ObjectLockLegalHoldStatus"],
]
SETTINGS = {
    "get_bucket_versioning": "Status",
    "get_object_lock_configuration": "ObjectLockConfiguration",
    "get_bucket_lifecycle_configuration": "Rules",
    "get_bucket_encryption": "ServerSideEncryptionConfiguration",
    "get_bucket_tagging": "TagSet",
    "get_bucket_policy": "Policy",
}

# For each bucket: its "settings", and its "keys" with their versions, newest first. It can be saved as JSON.
type Record = dict[str, Document]


@contextmanager
def run_minio(workspace: Workspace, drives: Sequence[str], variables: dict[str, str] = VARIABLES) -> Iterator[str]:
    """Runs MinIO on drives such as "d{1...4}". mc knows the server as "old"."""
    address = f"127.0.0.1:{find_port()}"
    workspace.environment["MC_HOST_old"] = f"http://{ROOT_USER}:{ROOT_PASSWORD}@{address}"
    command: list[str | Path] = [MINIO, "server", "--address", address, *drives]
    with workspace.serve(command, variables, lambda: fetch(f"http://{address}/minio/health/cluster") is not None):
        yield f"http://{address}"


def secret_of(access_key: str) -> str:
    return f"{access_key}-secret-0123"


def create_content(key: str, size: int) -> bytes:
    """MinIO compresses keys that end in .log, so these get words, noise and a long run of one byte."""
    chance = random.Random(f"{key} {size}")
    if not key.endswith(".log"):
        return chance.randbytes(size)
    words = [chance.randbytes(chance.randint(1, 8)) * chance.choice([1, 1, 9, 70]) for _ in range(12)]
    text = b" ".join(chance.choices(words, k=40)) + chance.randbytes(100)
    return (text * (size // 2 // len(text) + 1)).ljust(size, b"x")[:size]


def put(store: S3Client, bucket: str, key: str, size: int, **options: object) -> Document:
    return dict(store.put_object(Bucket=bucket, Key=key, Body=create_content(key, size), **options))


def put_parts(store: S3Client, bucket: str, key: str, sizes: dict[int, int], **options: object) -> None:
    upload = {"Bucket": bucket, "Key": key, "UploadId": store.create_multipart_upload(Bucket=bucket, Key=key, **options)["UploadId"]}
    checksum = {name: value for name, value in options.items() if name == "ChecksumAlgorithm"}
    parts = []
    for number, size in sizes.items():
        response = store.upload_part(**upload, **checksum, PartNumber=number, Body=create_content(key, size))
        parts.append({"PartNumber": number} | {name: value for name, value in response.items() if name.startswith(("ETag", "Checksum"))})
    store.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})


def fill_formats(store: S3Client) -> None:
    for name, encryption in ENCRYPTIONS.items():
        for key in KEYS:
            put(store, "plain", f"{name}/{key}", 0 if key.endswith("/") else 20, **encryption)
        put(store, "plain", f"{name}/headers", 30, Tagging="a=b&c%20d=e%2Bf&empty=", Expires=FUTURE, **HEADERS, **encryption)
        for checksum in CHECKSUMS:
            put(store, "plain", f"{name}/{checksum}", 40, ChecksumAlgorithm=checksum, **encryption)
        # boto3 cannot compute this checksum without another package. The value is the algorithm's published check value.
        store.put_object(Bucket="plain", Key=f"{name}/CRC32C", Body=b"123456789", ChecksumCRC32C="4waSgw==", **encryption)
        put(store, "plain", f"{name}/blocks.log", 2 * MIB + 7, **encryption)
        put_parts(store, "plain", f"{name}/gaps.log", {2: 5 * MIB, 7: 5000}, **encryption)
        put_parts(store, "plain", f"{name}/checksum.log", {1: 5 * MIB, 2: 9}, ChecksumAlgorithm="CRC32", **encryption)
        put_parts(store, "plain", f"{name}/one-part", {1: 1001}, **encryption)
    put(store, "plain", "copied", 50)
    store.copy_object(Bucket="plain", Key="copied", CopySource="plain/copied", MetadataDirective="REPLACE", **HEADERS)
    store.create_multipart_upload(Bucket="plain", Key="unfinished")


def fill_sizes(store: S3Client) -> None:
    for name, encryption in ENCRYPTIONS.items():
        for size in SIZES if name != "kms" else SIZES[:8]:
            put(store, "plain" if size > 20 * KIB else "versions", f"{name}/size-{size}", size, **encryption)
        put_parts(store, "versions", f"{name}/parts", {1: 5 * MIB + 1, 2: 70_000}, **encryption)
    store.put_object(Bucket="plain", Key="noise.log", Body=create_content("noise", MIB + 5))


def fill_versions(store: S3Client) -> None:
    for bucket in ["versions", "suspended"]:
        put(store, bucket, "history", 1)
        store.put_bucket_versioning(Bucket=bucket, VersioningConfiguration={"Status": "Enabled"})
        tagged = put(store, bucket, "history", 2, Tagging="state=first")["VersionId"]
        store.delete_object(Bucket=bucket, Key="history")
        put(store, bucket, "history", 3)
        store.put_object_tagging(Bucket=bucket, Key="history", VersionId=tagged, Tagging={"TagSet": [{"Key": "state", "Value": "later"}]})
        put(store, bucket, "deleted", 4)
        store.delete_object(Bucket=bucket, Key="deleted")
    store.put_bucket_versioning(Bucket="suspended", VersioningConfiguration={"Status": "Suspended"})
    put(store, "suspended", "history", 5)
    store.delete_object(Bucket="suspended", Key="deleted")
    put(store, "locked", "free", 6)
    locks = {mode.lower(): {"ObjectLockMode": mode, "ObjectLockRetainUntilDate": FUTURE} for mode in ["GOVERNANCE", "COMPLIANCE"]}
    for key, lock in (locks | {"held": {"ObjectLockLegalHoldStatus": "ON"}}).items():
        put(store, "locked", key, 8, ContentMD5=b64encode(hashlib.md5(create_content(key, 8)).digest()).decode(), **lock)


def fill_settings(workspace: Workspace, store: S3Client) -> None:
    """The defaults come after the objects, so a migration that applies them too early changes the objects."""
    put(store, "settings", "public/page", 9)
    workspace.mc("retention", "set", "--default", "governance", "30d", "old/locked")
    workspace.mc("encrypt", "set", "sse-s3", "old/settings")
    workspace.mc("tag", "set", "old/settings", "team=storage")
    workspace.mc("quota", "set", "old/settings", "--size", "1GiB")
    workspace.mc("ilm", "rule", "add", "old/settings", "--prefix", "old/", "--expire-days", "400")
    # In MinIO the first action includes the second, so a migration would add it.
    actions = ["s3:GetObject", "s3:GetObjectVersion"]
    public = {"Effect": "Allow", "Principal": {"AWS": ["*"]}, "Action": actions, "Resource": ["arn:aws:s3:::settings/public/*"]}
    store.put_bucket_policy(Bucket="settings", Policy=json.dumps({"Version": "2012-10-17", "Statement": [public]}))


def fill_identities(workspace: Workspace) -> None:
    statement = {"Effect": "Allow", "Action": ["s3:ListBucket", "s3:GetObject"], "Resource": ["arn:aws:s3:::plain", "arn:aws:s3:::plain/*"]}
    (workspace.folder / "read-plain.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    workspace.mc("admin", "policy", "create", "old", "read-plain", "read-plain.json")
    for user in ["alice", "bob", "disabled"]:
        workspace.mc("admin", "user", "add", "old", user, secret_of(user))
    workspace.mc("admin", "group", "add", "old", "readers", "bob", "disabled")
    workspace.mc("admin", "policy", "attach", "old", "read-plain", "--group", "readers")
    workspace.mc("admin", "policy", "attach", "old", "readwrite", "--user", "alice")
    workspace.mc("admin", "user", "disable", "old", "disabled")
    for parent, key in [("alice", "alice-inherits"), ("alice", "alice-limited"), (ROOT_USER, "root-limited")]:
        policy = ["--policy", "read-plain.json"] if key.endswith("limited") else []
        workspace.mc("admin", "user", "svcacct", "add", "old", parent, "--access-key", key, "--secret-key", secret_of(key), *policy)


def fill(workspace: Workspace, url: str, objects: int, *, large: bool = True) -> None:
    """Writes one example of each feature, and this many further objects. The large examples take about 45 MiB."""
    store = connect(url)
    for bucket in ["plain", "versions", "suspended", "locked", "settings", "empty"]:
        store.create_bucket(Bucket=bucket, ObjectLockEnabledForBucket=bucket == "locked")
    fill_versions(store)
    fill_formats(store)
    if large:
        fill_sizes(store)

    def put_random(number: int) -> None:
        chance = random.Random(number)
        bucket, key = chance.choice(["plain", "versions"]), f"many/{number % 97}/{number}{chance.choice(['', '.log'])}"
        extras = chance.choice([{}, HEADERS, {"Tagging": f"n={number}"}, {"ChecksumAlgorithm": chance.choice(CHECKSUMS)}])
        for _ in range(2 if chance.random() < 0.1 else 1):
            size = chance.randrange(400 * KIB if chance.random() < 0.02 else 8 * KIB)
            put(store, bucket, key, size, **extras, **chance.choice(list(ENCRYPTIONS.values())))
        if bucket == "versions" and chance.random() < 0.05:
            store.delete_object(Bucket=bucket, Key=key)

    with ThreadPoolExecutor(THREADS) as threads:
        list(threads.map(put_random, range(objects)))
    fill_settings(workspace, store)
    fill_identities(workspace)


def change(workspace: Workspace, url: str) -> None:
    """Changes a filled store in each way that a stale drive can miss."""
    store = connect(url)
    put(store, "plain", "clear/dir0", 21)
    put(store, "versions", "history", 22)
    store.delete_object(Bucket="plain", Key="clear/dir-1")
    store.delete_object(Bucket="suspended", Key="deleted", VersionId="null")
    store.put_object_tagging(Bucket="plain", Key="clear/dir/file", Tagging={"TagSet": [{"Key": "state", "Value": "changed"}]})
    store.delete_bucket(Bucket="empty")
    workspace.mc("tag", "set", "old/settings", "team=changed")


def record_version(store: S3Client, bucket: str, listed: Document) -> Document:
    version = {name: listed[name] for name in ["VersionId", "IsLatest", "LastModified"]}
    if "ETag" in listed:
        address = {"Bucket": bucket, "Key": listed["Key"], "VersionId": listed["VersionId"]}
        response = store.get_object(**address, ChecksumMode="ENABLED")
        version |= {name: response[name] for name in RESPONSE_FIELDS if response.get(name) is not None}
        version["Metadata"] = {name.lower(): value for name, value in response["Metadata"].items()}
        version["Content"] = hashlib.sha256(response["Body"].read()).hexdigest()
        if response.get("TagCount"):
            version["Tags"] = {tag["Key"]: tag["Value"] for tag in store.get_object_tagging(**address)["TagSet"]}
    return {name: value.isoformat(timespec="milliseconds") if isinstance(value, datetime) else value for name, value in version.items()}


def record_settings(store: S3Client, bucket: str) -> Document:
    settings = {}
    for operation, field in SETTINGS.items():
        try:
            value = getattr(store, operation)(Bucket=bucket).get(field)
            settings[field] = json.loads(value) if field == "Policy" else value
        except ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] != 404:
                raise
    for statement in settings.get("Policy", {}).get("Statement", []):
        statement["Action"].sort()
    for rule in settings.get("ServerSideEncryptionConfiguration", {}).get("Rules", []):
        rule.setdefault("BucketKeyEnabled", False)
    return settings


def record_bucket(store: S3Client, bucket: str) -> Document:
    pages = store.get_paginator("list_object_versions").paginate(Bucket=bucket)
    listing = [entry for page in pages for entry in page.get("Versions", []) + page.get("DeleteMarkers", [])]
    listing.sort(key=lambda entry: (entry["IsLatest"], entry["LastModified"]), reverse=True)
    keys: dict[str, list[Document]] = {}
    with ThreadPoolExecutor(THREADS) as threads:
        for entry, version in zip(listing, threads.map(lambda entry: record_version(store, bucket, entry), listing), strict=True):
            keys.setdefault(entry["Key"], []).append(version)
    return {"settings": record_settings(store, bucket), "keys": keys}


def record(url: str) -> Record:
    store = connect(url)
    return {bucket["Name"]: record_bucket(store, bucket["Name"]) for bucket in store.list_buckets()["Buckets"]}


def find_differences(path: str, expected: object, actual: object, ignore: Sequence[str] = ()) -> Iterator[str]:
    if isinstance(expected, dict) and isinstance(actual, dict):
        for name in sorted((expected.keys() | actual.keys()) - set(ignore)):
            # A server may add a checksum to an object that had none.
            if name in expected or not name.startswith("Checksum"):
                yield from find_differences(f"{path}/{name}", expected.get(name), actual.get(name), ignore)
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for index, (left, right) in enumerate(zip(expected, actual, strict=True)):
            yield from find_differences(f"{path}[{index}]", left, right, ignore)
    elif expected != actual:
        yield f"{path}: expected {expected!r:.300}, found {actual!r:.300}"


def round_dates(exact: Record) -> Record:
    """Cairn lists whole seconds, as AWS does. Within one second, boto3 does not show how versions and delete markers interleave."""

    def round_key(versions: list[Document]) -> list[Document]:
        rounded = [version | {"LastModified": version["LastModified"].partition(".")[0]} for version in versions]
        return sorted(rounded, key=lambda version: (version["IsLatest"], version["LastModified"], "ETag" in version), reverse=True)

    return {name: bucket | {"keys": {key: round_key(value) for key, value in bucket["keys"].items()}} for name, bucket in exact.items()}


def compare(expected: Record, url: str, ignore: Sequence[str] = ()) -> list[str]:
    """Lists how the server differs from the record, apart from the ignored fields. It does not look at further buckets, or at quotas."""
    store = connect(url)
    names = {bucket["Name"] for bucket in store.list_buckets()["Buckets"]}
    actual = {name: record_bucket(store, name) for name in expected if name in names}
    return list(find_differences("", round_dates(expected), round_dates(actual), ignore))


def check_identities(url: str) -> list[str]:
    """Lists the access keys that have more or fewer permissions than fill() gave them."""

    def may_list(key: str, bucket: str) -> bool:
        try:
            connect(url, key, secret_of(key)).list_objects_v2(Bucket=bucket, MaxKeys=1)
        except ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] != 403:
                raise
            return False
        return True

    return list(find_differences("access", ACCESS, {key: (may_list(key, "plain"), may_list(key, "versions")) for key in ACCESS}))


def fingerprint(folders: Iterable[Path]) -> dict[Path, str]:
    """Returns the SHA-256 of every file below the folders."""
    return {path: hashlib.sha256(path.read_bytes()).hexdigest() for folder in folders for path in folder.rglob("*") if path.is_file()}


def damage(drive: Path) -> None:
    """Flips one bit in about half of the drive's shard files and xl.meta files."""
    chance = random.Random(0)
    for path in sorted([*drive.rglob("part.*"), *drive.rglob("xl.meta")]):
        content = bytearray(path.read_bytes())
        if content and chance.random() < 0.5:
            content[chance.randrange(len(content))] ^= 1 << chance.randrange(8)
            path.write_bytes(content)
