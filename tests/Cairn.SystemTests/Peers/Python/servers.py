"""Starts Cairn and MinIO on loopback, and runs their commands."""

import json
import os
import socket
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import boto3
from botocore.config import Config

ROOT_USER = "peer-admin"
ROOT_PASSWORD = "peer-secret-0123456789"
REGION = "us-east-1"
KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="
KEY_ARN = "arn:aws:kms:us-east-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab"
PROGRAMS = Path(sys.executable).parent

# boto3 creates its clients and responses at run time.
type S3Client = Any
type Document = dict[str, Any]


def find_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def wait_until(condition: Callable[[], bool], seconds: float) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.2)
    return True


def fetch(url: str, data: bytes | None = None, headers: dict[str, str] | None = None) -> bytes:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(urllib.request.Request(url, data, headers or {}), timeout=300) as response:
        return bytes(response.read())


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def connect(url: str, user: str = ROOT_USER, password: str = ROOT_PASSWORD) -> S3Client:
    config = Config(signature_version="s3v4", s3={"addressing_style": "path"}, request_checksum_calculation="when_required")
    return boto3.client("s3", REGION, endpoint_url=url, aws_access_key_id=user, aws_secret_access_key=password, config=config)


@dataclass
class Workspace:
    """A scratch folder, and the only environment that programs get."""

    folder: Path

    def __post_init__(self) -> None:
        self.environment = {name: value for name, value in os.environ.items() if name == "PATH" or name.startswith("DOTNET_")} | {
            "HOME": str(self.folder),
            "LANG": "C.UTF-8",
            "BACKUP_KEY": KEY,
            "CAIRN_ROOT_USER": ROOT_USER,
            "CAIRN_ROOT_PASSWORD": ROOT_PASSWORD,
        }

    def run(self, command: Sequence[str | Path], exit_codes: Sequence[int] = (0,)) -> str:
        done = subprocess.run(command, env=self.environment, cwd=self.folder, capture_output=True, text=True, check=False)
        if done.returncode not in exit_codes:
            raise RuntimeError(f"{command} ended with {done.returncode}:\n{done.stdout[-4000:]}\n{done.stderr[-4000:]}")
        return done.stdout + done.stderr

    def mc(self, *arguments: str) -> str:
        return self.run([PROGRAMS / "mc", *arguments])

    def cairn(self, *arguments: str, exit_codes: Sequence[int] = (0,)) -> str:
        return self.run([os.environ["CAIRN_EXECUTABLE"], *arguments], exit_codes)

    def add_user(self, url: str, name: str, statements: list[Document]) -> None:
        """The user has root's password."""
        (self.folder / "policy.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))
        (self.folder / "secret").write_text(ROOT_PASSWORD)
        self.cairn("admin", "policy", "put", name, "policy.json", "--endpoint", url)
        self.cairn("admin", "user", "add", name, "--policy", name, "--secret-file", "secret", "--endpoint", url)

    @contextmanager
    def serve(self, command: Sequence[str | Path], variables: dict[str, str], is_ready: Callable[[], bool]) -> Iterator[None]:
        """Runs a server until the block ends. is_ready may raise OSError while the server starts."""
        log = self.folder / f"{Path(command[0]).name}.log"
        with log.open("w") as output:
            process = subprocess.Popen(command, env=self.environment | variables, cwd=self.folder, stdout=output, stderr=output)

        def has_started() -> bool:
            if process.poll() is not None:
                raise RuntimeError(f"{command[0]} ended:\n{log.read_text()[-4000:]}")
            try:
                return is_ready()
            except OSError:
                return False

        try:
            if not wait_until(has_started, 900):
                raise TimeoutError(f"{command[0]} did not start:\n{log.read_text()[-4000:]}")
            yield
        finally:
            process.kill()
            process.wait()

    @contextmanager
    def start_cairn(self, *options: str, tables_port: int | None = None) -> Iterator[str]:
        address = f"127.0.0.1:{find_port()}"
        tables = ["--tables", "off"]
        if tables_port is not None:
            tables = ["--tables-address", f"127.0.0.1:{tables_port}", "--tables-grpc-address", "off", "--tables-metrics-address", "off"]
        command = [os.environ["CAIRN_EXECUTABLE"], "server", "--address", address, *options, *tables, "cairn/drive"]
        variables = {"CAIRN_MASTER_KEY": f"first:{KEY}", "CAIRN_CONSOLE_ADDRESS": "off"}
        with self.serve(command, variables, lambda: fetch(f"http://{address}/health/ready") is not None):
            yield f"http://{address}"

    @contextmanager
    def start_minio(self) -> Iterator[str]:
        """mc knows the server as "old"."""
        address = f"127.0.0.1:{find_port()}"
        self.environment["MC_HOST_old"] = f"http://{ROOT_USER}:{ROOT_PASSWORD}@{address}"
        variables = {
            "MINIO_ROOT_USER": ROOT_USER,
            "MINIO_ROOT_PASSWORD": ROOT_PASSWORD,
            "MINIO_UPDATE": "off",
            "MINIO_BROWSER": "off",
            "MINIO_KMS_SECRET_KEY": f"first:{KEY}",
        }
        command: list[str | Path] = [PROGRAMS / "minio", "server", "--address", address, "minio"]
        with self.serve(command, variables, lambda: fetch(f"http://{address}/minio/health/cluster") is not None):
            yield f"http://{address}"
