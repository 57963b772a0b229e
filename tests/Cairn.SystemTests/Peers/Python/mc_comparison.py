"""Runs the lines of mc_commands.txt with MinIO's mc against MinIO, and with Cairn's mc against Cairn.

After each line, both sides must have the same exit code, output, objects, anonymous grants and downloaded files. Times, the
order of lines, the transfer summary and the wording of errors are not compared.
"""

import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from botocore.exceptions import ClientError
from servers import PROGRAMS, ROOT_PASSWORD, ROOT_USER, Workspace, connect

FILES = ["one.txt", "seed/a.txt", "seed/.hidden", "seed/sub/b c+ä.json", "other/d", "private/e"]
KEYS = ["logs/1", "logs/deep/2", "logs-old/3", "logs.txt", "logs.txt.bak", "empty/"]


class Side:
    """One client with its server and its files."""

    def __init__(self, workspace: Workspace, url: str, program: list[str]) -> None:
        self.folder = workspace.folder / "files"
        self.environment = workspace.environment | {
            "MC_HOST_variable": url.replace("//", f"//{ROOT_USER}:{ROOT_PASSWORD}@"),
            "MC_HOST_anonymous": url,
        }
        self.url = url
        self.errors = ""
        self.program = program
        self.s3 = connect(url)
        for index, name in enumerate(FILES):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(name * 7**min(index, 4))
        (self.folder / "seed/file-link").symlink_to("../one.txt")
        (self.folder / "seed/folder-link").symlink_to("../private")
        (self.folder / "out").mkdir()
        statement = {"Effect": "Allow", "Action": ["s3:GetObject"], "Resource": ["arn:aws:s3:::data/*"]}
        for name, more in ("user.json", {}), ("bucket.json", {"Principal": {"AWS": ["*"]}}):
            (self.folder / name).write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement | more]}))
        self.s3.create_bucket(Bucket="data")

    def run(self, line: str) -> dict[str, set[str]]:
        """Every line starts with the same objects."""
        for key in set(KEYS) - set(self.list_keys("data")):
            self.s3.put_object(Bucket="data", Key=key, Body="" if key.endswith("/") else key * 300, ContentType="text/plain")
        command, _, pattern = line.partition(" | ")
        words = shlex.split(command.format(url=self.url, user=ROOT_USER, password=ROOT_PASSWORD))
        done = subprocess.run(
            [*self.program, *words], env=self.environment, cwd=self.folder, input="", capture_output=True, text=True, check=False
        )
        self.errors = done.stderr
        output = re.sub(r"\d{4}-\d\d-\d\d [\d:]{8}", "TIME", done.stdout).replace(str(self.folder), "").replace(self.url, "URL")
        lines = re.findall(pattern, output + done.stderr) if pattern else output.splitlines() if done.returncode == 0 else []
        return {
            "exit code": {str(done.returncode)},
            "output": {text.rstrip() for text in lines if text.strip() and text[0] not in "┌│└"},
            "effects": set(self.take_effects()),
        }

    def list_keys(self, bucket: str) -> list[str]:
        return [entry["Key"] for entry in self.s3.list_objects_v2(Bucket=bucket).get("Contents", [])]

    def take_effects(self) -> Iterator[str]:
        """Describes the state, and deletes the copies."""
        for bucket in (entry["Name"] for entry in self.s3.list_buckets()["Buckets"]):
            yield bucket
            for key in self.list_keys(bucket):
                yield f"{bucket}/{key}"
                if bucket != "data" or key not in KEYS:
                    head = self.s3.head_object(Bucket=bucket, Key=key)
                    tags = sorted(map(str, self.s3.get_object_tagging(Bucket=bucket, Key=key)["TagSet"]))
                    metadata = sorted((name.lower(), value) for name, value in head["Metadata"].items())
                    yield f"{bucket}/{key} {head['ContentLength']} {head.get('CacheControl')} {metadata} {tags}"
                    self.s3.delete_object(Bucket=bucket, Key=key)
        for file in [path for path in (self.folder / "out").rglob("*") if path.is_file()]:
            yield f"{file.relative_to(self.folder)} {file.stat().st_size}"
            file.unlink()
        yield from self.list_grants()

    def list_grants(self) -> Iterator[str]:
        try:
            statements = json.loads(self.s3.get_bucket_policy(Bucket="data")["Policy"])["Statement"]
        except ClientError:
            return
        for statement in statements:
            conditions = [f"{test} {value}" for test, keys in statement.get("Condition", {}).items() for value in keys["s3:prefix"]]
            # Cairn's mc adds this action, which s3:GetObject includes in MinIO.
            actions = set(statement["Action"]) - ({"s3:GetObjectVersion"} if "s3:GetObject" in statement["Action"] else set())
            for condition in conditions or [""]:
                yield from (f"{action} {resource} {condition}" for action in actions for resource in statement["Resource"])


def main() -> None:
    script = Path(sys.argv[1]) if sys.argv[1:] else Path(__file__).with_name("mc_commands.txt")
    differences = 0
    with tempfile.TemporaryDirectory() as first, tempfile.TemporaryDirectory() as second:
        theirs, ours = Workspace(Path(first)), Workspace(Path(second))
        with theirs.start_minio() as minio, ours.start_cairn() as cairn:
            real = Side(theirs, minio, [str(PROGRAMS / "mc")])
            own = Side(ours, cairn, [os.environ["CAIRN_EXECUTABLE"], "mc"])
            for line in script.read_text().splitlines():
                if not line or line.startswith("#"):
                    continue
                spellings = line.split(" == ")
                actual, expected = own.run(spellings[0]), real.run(spellings[-1])
                if actual != expected:
                    differences += 1
                    print(f"mc {line}\n{real.errors[:300]}{own.errors}".rstrip())
                    for part, facts in expected.items():
                        if facts != actual[part]:
                            print(f"  {part}: only MinIO {sorted(facts - actual[part])}, only Cairn {sorted(actual[part] - facts)}")
    if differences:
        sys.exit(f"{differences} commands differ.")
    print("ok")


if __name__ == "__main__":
    main()
