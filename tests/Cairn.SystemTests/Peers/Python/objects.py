"""The object commands behave alike with Cairn, MinIO and Garage, and cairn diff compares content whatever the ETags are."""

import json
import random
import shutil
import tempfile
from pathlib import Path

from garage import ACCESS_KEY, SECRET_KEY, run_garage
from servers import ROOT_PASSWORD, ROOT_USER, S3Client, Workspace, connect, fetch

MIB = 1 << 20
LARGE = random.Random(1).randbytes(17 * MIB)
ODD = "a/b c+%41&<ü>?#"
FILES = {"index.html": b"<p>", "empty": b"", ODD: b"odd", "a.b": b"1", "a0": b"2", "\uff5e": b"3", "\U0001f600": b"4", "large": LARGE}


def read_folder(folder: Path) -> dict[str, bytes]:
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def put_parts(store: S3Client, key: str, parts: list[bytes]) -> None:
    created = store.create_multipart_upload(Bucket="far", Key=key, Metadata={"in": "parts"})
    upload = {"Bucket": "far", "Key": key, "UploadId": created["UploadId"]}
    sent = [{"PartNumber": n, "ETag": store.upload_part(PartNumber=n, Body=part, **upload)["ETag"]} for n, part in enumerate(parts, 1)]
    store.complete_multipart_upload(MultipartUpload={"Parts": sent}, **upload)


def check_commands(workspace: Workspace, store: S3Client, encrypts: bool) -> None:
    cairn, copy = workspace.cairn, workspace.folder / "copy"
    assert "is ready" in cairn("ready")
    cairn("cp", "-r", "files", "s3://far/first", "--metadata", "by=me")
    cairn("mv", "-r", "s3://far/first", "s3://far/in")
    assert {json.loads(line)["key"] for line in cairn("ls", "-r", "--json", "s3://far").splitlines()} == {f"in/{name}" for name in FILES}
    headers = json.loads(cairn("stat", "--json", "s3://far/in/index.html"))["headers"]
    assert (headers["content-type"], headers["x-amz-meta-by"]) == ("text/html", "me"), headers
    assert fetch(cairn("presign", f"s3://far/in/{ODD}").strip()) == b"odd"

    put_parts(store, "in/large", [LARGE[: 5 * MIB + 1], LARGE[5 * MIB + 1 : 16 * MIB], LARGE[16 * MIB :]])
    store.put_object(Bucket="far", Key="in/extra", Body=b"x")
    assert cairn("sync", "files", "s3://far/in", "--delete") == "delete: s3://far/in/extra\n"
    assert "only the size" not in cairn("sync", "s3://far/in", "copy")
    assert read_folder(copy) == FILES
    shutil.rmtree(copy)

    for encryption in ["AES256", "aws:kms"] if encrypts else []:
        cairn("cp", "-r", "files", "s3://far/secret", "--sse", encryption)
        cairn("diff", "files", "s3://far/secret")
        cairn("mv", "-r", "s3://far/secret", "copy")
        assert read_folder(copy) == FILES
        shutil.rmtree(copy)


def check_two_servers(workspace: Workspace, store: S3Client, url: str) -> None:
    cairn, sides = workspace.cairn, ["s3://far/in", f"{url}/near/{random.randrange(1 << 32)}"]
    cairn("sync", *sides)
    copy = connect(url).head_object(Bucket="near", Key=f"{sides[1].split('/')[-1]}/large")
    assert copy["ETag"] != store.head_object(Bucket="far", Key="in/large")["ETag"]
    assert copy["Metadata"] == {"in": "parts"}, copy
    assert "8 compared, 0 different" in cairn("diff", *sides)
    put_parts(store, "in/large", [LARGE[: 9 * MIB], LARGE[9 * MIB : -1] + bytes([LARGE[-1] ^ 1])])
    store.put_object(Bucket="far", Key="in/a0", Body=b"9")
    found = cairn("diff", *sides, exit_codes=[4]).splitlines()
    assert sorted(found[:-1]) == ["content-differs: a0", "content-differs: large"], found
    cairn("sync", *reversed(sides), "--checksum")
    cairn("diff", "files", sides[0], "--download")
    cairn("rm", "-r", "s3://far")
    assert store.list_objects_v2(Bucket="far")["KeyCount"] == 0


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        (workspace.folder / "files/a").mkdir(parents=True)
        for name, content in FILES.items():
            (workspace.folder / "files" / name).write_bytes(content)
        workspace.environment |= {"TARGET_ACCESS_KEY_ID": ROOT_USER, "TARGET_SECRET_ACCESS_KEY": ROOT_PASSWORD}
        with run_garage(workspace, ["far"]) as garage, workspace.start_minio() as minio, workspace.start_cairn() as url:
            for endpoint, bucket in [(url, "near"), (url, "far"), (minio, "far")]:
                workspace.cairn("mb", f"s3://{bucket}", "--endpoint", endpoint)
            for endpoint in [minio, garage, url]:
                user, password = (ROOT_USER, ROOT_PASSWORD) if endpoint in (minio, url) else (ACCESS_KEY, SECRET_KEY)
                workspace.environment |= {"AWS_ENDPOINT_URL": endpoint, "AWS_ACCESS_KEY_ID": user, "AWS_SECRET_ACCESS_KEY": password}
                store = connect(endpoint, user, password)
                check_commands(workspace, store, encrypts=user == ROOT_USER)
                check_two_servers(workspace, store, url)
    print("ok")


if __name__ == "__main__":
    main()
