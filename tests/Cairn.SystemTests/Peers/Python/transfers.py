"""Every command that copies verifies and keeps all ten checksums, and aborts its uploads when it is interrupted."""

import http.client
import http.server
import os
import random
import shutil
import signal
import subprocess
import tempfile
import threading
import time
from pathlib import Path

from garage import ACCESS_KEY, SECRET_KEY, run_garage
from servers import ROOT_PASSWORD, ROOT_USER, S3Client, Workspace, connect

MIB = 1 << 20
CONTENT = random.Random(1).randbytes(9 * MIB)
CRCS = ["CRC32", "CRC32C", "CRC64NVME"]
ALGORITHMS = [*CRCS, "SHA1", "SHA256", "SHA512", "MD5", "XXHASH64", "XXHASH3", "XXHASH128"]
TYPES = [(name, "FULL_OBJECT") for name in CRCS] + [(name, "COMPOSITE") for name in ALGORITHMS if name != "CRC64NVME"]


class Proxy(http.server.ThreadingHTTPServer):
    """Forwards requests. It can damage downloads, or signal a process while it holds back the ID of a new upload."""

    def __init__(self, store: str) -> None:
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.store = store.removeprefix("http://")
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.damages = False
        self.victim: tuple[int, signal.Signals] | None = None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: object, client_address: object) -> None:
        """Clients close connections whose response they do not need."""


class Forwarder(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Proxy

    def forward(self) -> None:
        connection = http.client.HTTPConnection(self.server.store)
        connection.request(self.command, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))), dict(self.headers))
        response = connection.getresponse()
        body = response.read()
        if self.server.damages and body and response.headers["ETag"]:
            body = bytes([body[0] ^ 1]) + body[1:]
        if b"<InitiateMultipartUploadResult" in body and (victim := self.server.victim):
            self.server.victim = None
            os.kill(*victim)
            # A command that does not wait for this response has time to exit.
            time.sleep(0.5)
        headers = {name: value for name, value in response.getheaders() if name != "Transfer-Encoding"}
        self.send_response_only(response.status)
        for name, value in ({"Content-Length": str(len(body))} | headers).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = forward


def fill(store: S3Client) -> None:
    """The server computes the checksums. SSE-KMS makes the ETags useless for verification."""
    store.put_object(Bucket="plain", Key="small", Body=b"content")
    store.put_object(Bucket="plain", Key="large", Body=CONTENT)
    secret = {"Bucket": "sums", "ServerSideEncryption": "aws:kms"}
    for name, source in [(name, "small") for name in ALGORITHMS] + [("SHA256", "large")]:
        store.copy_object(Key=f"{source}-{name}", CopySource=f"plain/{source}", ChecksumAlgorithm=name, **secret)
    for name, kind in TYPES:
        key = f"parts-{name}-{kind}"
        created = store.create_multipart_upload(Key=key, ChecksumAlgorithm=name, ChecksumType=kind, **secret)
        upload = {"Bucket": "sums", "Key": key, "UploadId": created["UploadId"]}
        parts = []
        for number, span in enumerate([f"0-{5 * MIB}", f"{5 * MIB + 1}-{9 * MIB - 1}"], 1):
            result = store.upload_part_copy(PartNumber=number, CopySource="plain/large", CopySourceRange=f"bytes={span}", **upload)
            parts.append({"PartNumber": number, "ETag": result["CopyPartResult"]["ETag"]})
        store.complete_multipart_upload(MultipartUpload={"Parts": parts}, **upload)


def read_checksums(store: S3Client, bucket: str) -> dict[str, dict[str, str]]:
    checksums = {}
    for entry in store.list_objects_v2(Bucket=bucket).get("Contents", []):
        headers = store.head_object(Bucket=bucket, Key=entry["Key"], ChecksumMode="ENABLED")["ResponseMetadata"]["HTTPHeaders"]
        checksums[entry["Key"]] = {name: value for name, value in headers.items() if name.startswith("x-amz-checksum-")}
    return checksums


def check_damage(workspace: Workspace, old: S3Client, proxy: Proxy, url: str) -> None:
    cairn, keys, source = workspace.cairn, list(read_checksums(old, "sums")), ["--endpoint", proxy.url]
    proxy.damages = True
    outputs = [
        cairn("cp", "-r", "s3://sums", "damaged", "--concurrency", "4", "--include", "small-*", *source, exit_codes=[1]),
        cairn("cp", "-r", "s3://sums", "damaged", "--concurrency", "4", "--exclude", "small-*", *source, exit_codes=[1]),
    ]
    assert all(key in "".join(outputs) for key in keys), outputs
    assert not list((workspace.folder / "damaged").glob("*"))
    for command in ["mirror", "sums", f"{url}/mirrored", *source], ["backup", "run", "backup", "sums", *source]:
        assert cairn(*command, exit_codes=[4]).count("does not match its") == len(keys), command
    output = cairn("migrate", proxy.url, "--bucket", "sums", "--no-identities", "--endpoint", url, exit_codes=[4])
    assert all(key in output for key in keys), output
    assert read_checksums(connect(url), "mirrored") == read_checksums(connect(url), "sums") == {}
    proxy.damages = False


def check_kept(workspace: Workspace, source: str, url: str) -> None:
    cairn, original, new = workspace.cairn, read_checksums(connect(source), "sums"), connect(url)
    cairn("migrate", source, "--bucket", "sums", "--no-identities", "--endpoint", url)
    assert read_checksums(new, "sums") == original
    cairn("backup", "run", "backup", "sums", "--endpoint", source)
    cairn("backup", "restore", "backup", "sums", "--to", "restored", "--apply", "--endpoint", url)
    assert read_checksums(new, "restored") == original
    cairn("mirror", "sums", f"{url}/mirrored", "--endpoint", source)
    for key, copy in read_checksums(new, "mirrored").items():
        keeps_value = key.startswith("small") or key.endswith("FULL_OBJECT")
        assert copy == original[key] if keeps_value else copy.keys() == original[key].keys(), (key, copy)


def check_other_server(workspace: Workspace, source: str, url: str, user: str, password: str) -> None:
    """MinIO and Garage know fewer algorithms. Only the ETags of unencrypted copies can stand in for the others."""
    workspace.environment |= {"TARGET_ACCESS_KEY_ID": user, "TARGET_SECRET_ACCESS_KEY": password}
    workspace.cairn("cp", "-r", "s3://sums", f"{url}/far/", "--drop", "encryption", "--endpoint", source)
    copies = read_checksums(connect(url, user, password), "far")
    assert "x-amz-checksum-sha256" in copies["small-SHA256"] and "x-amz-checksum-sha1" in copies["parts-SHA1-COMPOSITE"], copies
    output = workspace.cairn("cp", "-r", "s3://far", "back", "--endpoint", url, "--access-key", user, "--secret-key", password)
    assert "only the size" not in output, output
    files = {path.name: path.read_bytes() for path in (workspace.folder / "back").iterdir()}
    assert files == {key: b"content" if key.startswith("small") else CONTENT for key in read_checksums(connect(source), "sums")}
    shutil.rmtree(workspace.folder / "back")


def check_interruptions(workspace: Workspace, source: str, url: str) -> None:
    proxy, new = Proxy(url), connect(url)
    new.create_bucket(Bucket="stopped")
    connect(source).create_bucket(Bucket="stopped")
    (workspace.folder / "large").write_bytes(CONTENT)
    workspace.cairn("cp", "large", "s3://stopped/", "--endpoint", source)
    commands = [
        ["cp", "large", "s3://stopped/", "--endpoint", proxy.url],
        ["cp", "-", "s3://stopped/piped", "--endpoint", proxy.url],
        ["mirror", "stopped", f"{proxy.url}/stopped", "--watch", "--endpoint", source],
        ["migrate", source, "--bucket", "stopped", "--no-identities", "--endpoint", proxy.url],
        ["backup", "restore", "backup", "sums", "--to", "stopped", "--apply", "--endpoint", proxy.url],
    ]
    for command in commands:
        with (workspace.folder / "large").open("rb") as pipe:
            program = [os.environ["CAIRN_EXECUTABLE"], *command]
            process = subprocess.Popen(
                program, env=workspace.environment, cwd=workspace.folder, stdin=pipe, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE
            )
            proxy.victim = (process.pid, signal.SIGTERM)
            errors = process.communicate(timeout=300)[1]
        assert (process.returncode, errors.endswith(b": interrupted\n")) == (130, True), (command, process.returncode, errors)
        assert not new.list_multipart_uploads(Bucket="stopped").get("Uploads"), command


def main() -> None:
    with tempfile.TemporaryDirectory() as first, tempfile.TemporaryDirectory() as second:
        workspace = Workspace(Path(first))
        for side in "SOURCE", "TARGET":
            workspace.environment |= {f"{side}_ACCESS_KEY_ID": ROOT_USER, f"{side}_SECRET_ACCESS_KEY": ROOT_PASSWORD}
        with workspace.start_cairn() as source:
            with Workspace(Path(second)).start_cairn() as url:
                for endpoint, bucket in [(source, "plain"), (source, "sums"), (url, "mirrored")]:
                    connect(endpoint).create_bucket(Bucket=bucket)
                fill(connect(source))
                check_damage(workspace, connect(source), Proxy(source), url)
                check_kept(workspace, source, url)
                check_interruptions(workspace, source, url)
            with workspace.start_minio() as minio:
                connect(minio).create_bucket(Bucket="far")
                check_other_server(workspace, source, minio, ROOT_USER, ROOT_PASSWORD)
            with run_garage(workspace, ["far"]) as garage:
                check_other_server(workspace, source, garage, ACCESS_KEY, SECRET_KEY)
    print("ok")


if __name__ == "__main__":
    main()
