"""cp, mv, rm, sync and ls mean the same in Cairn as in the AWS CLI 2.

Both programs run each random command line on the same tree and the same server. They must leave the same files, objects, headers,
tags, ACLs and checksums, print the same listings, and agree on success. Each deliberate difference is marked with the word
"Deliberate", and is listed in docs/use/objects.md. The lines avoid two more: overlapping sides, and a sync of entries whose
times contradict their contents. Messages and the exact exit codes are not compared.
"""

import argparse
import collections
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from aws_lines import PRIVATE, PUBLIC, Line, generate
from servers import REGION, ROOT_PASSWORD, ROOT_USER, Document, Workspace, connect

HEADERS = re.compile("cache-control|content-(type|disposition|encoding|language)|expires|x-amz-(meta|website|storage|server|tagging).*")
GLOBAL_OPTIONS = ("--endpoint", "--profile", "--region", "--cli", "--no-cli", "--no-pag", "--output", "--color", "--no-sign", "--no-verify")
ORIGINAL = {"ContentType": "text/x-original", "CacheControl": "no-store", "Metadata": {"origin": "seed"}, "Tagging": "team=a b"}

type Program = Callable[[list[str], dict[str, str]], int]


class Comparison:
    def __init__(self, folder: Path, url: str, forks: subprocess.Popen[str]) -> None:
        self.folder, self.url, self.forks = folder, url, forks
        self.work = folder / "work"
        self.streams = [folder / name for name in ("input", "output", "errors")]
        self.streams[0].write_text("from a pipe")
        self.store = connect(url)
        self.counts: collections.Counter[str] = collections.Counter()
        for bucket in PRIVATE, PUBLIC:
            self.store.create_bucket(Bucket=bucket, ObjectOwnership="ObjectWriter")
        reading = {"Effect": "Allow", "Principal": "*", "Action": ["s3:GetObject", "s3:ListBucket"]}
        reading["Resource"] = [f"arn:aws:s3:::{PUBLIC}", f"arn:aws:s3:::{PUBLIC}/*"]
        self.store.put_bucket_policy(Bucket=PUBLIC, Policy=json.dumps({"Version": "2012-10-17", "Statement": [reading]}))

    def run_aws(self, arguments: list[str], environment: dict[str, str]) -> int:
        assert self.forks.stdin and self.forks.stdout
        request = {"arguments": arguments, "environment": environment, "folder": self.work, "streams": self.streams}
        print(json.dumps(request, default=str), file=self.forks.stdin, flush=True)
        return int(self.forks.stdout.readline())

    def run_cairn(self, arguments: list[str], environment: dict[str, str]) -> int:
        with self.streams[0].open() as given, self.streams[1].open("w") as output, self.streams[2].open("w") as errors:
            command = [os.environ["CAIRN_EXECUTABLE"], *arguments]
            return subprocess.call(command, env=environment, cwd=self.work, stdin=given, stdout=output, stderr=errors, timeout=600)

    def arrange(self, line: Line) -> None:
        shutil.rmtree(self.work, ignore_errors=True)
        self.work.mkdir()
        (self.work / "header").write_text("no-cache")
        (self.work / "metadata").write_text('{\n  "from": "file"\n}\n')
        for index, (path, content) in enumerate(line.contents.items()):
            if path.startswith("s3://"):
                bucket, key = path.removeprefix("s3://").split("/", 1)
                self.store.put_object(Bucket=bucket, Key=key, Body=content, **(ORIGINAL if index % 3 < 2 else {"ContentType": "x/bare"}))
            else:
                (self.work / path).parent.mkdir(parents=True, exist_ok=True)
                (self.work / path).write_bytes(content)
                os.utime(self.work / path, (0, time.time() + (3600 if path in line.recent else -3600)))
        for path, target in line.links.items():
            (self.work / path).symlink_to(target)

    def collect(self, line: Line) -> Document:
        """Describes all files and objects, and deletes the objects."""
        state: Document = {str(path.relative_to(self.work)): hash(path.read_bytes()) for path in self.work.rglob("*") if path.is_file()}
        for bucket in PRIVATE, PUBLIC:
            keys = [listed["Key"] for listed in self.store.list_objects_v2(Bucket=bucket).get("Contents", [])]
            for key in keys:
                # Deliberate: Cairn copies, moves and syncs folder markers, and the AWS CLI skips them.
                if not key.endswith("/") or line.command == "rm":
                    state[f"s3://{bucket}/{key}"] = self.describe(line, bucket, key) if line.direction in ("upload", "copy") else "exists"
            if keys:
                self.store.delete_objects(Bucket=bucket, Delete={"Objects": [{"Key": key} for key in keys]})
        return state

    def describe(self, line: Line, bucket: str, key: str) -> Document:
        found = self.store.get_object(Bucket=bucket, Key=key)
        headers = found["ResponseMetadata"]["HTTPHeaders"]
        kept: Document = {name: value for name, value in headers.items() if HEADERS.fullmatch(name)}
        kept["content"] = hash(found["Body"].read())
        if line.has("--checksum-algorithm"):
            kept["checksum"] = self.store.get_object_attributes(Bucket=bucket, Key=key, ObjectAttributes=["Checksum"]).get("Checksum")
        if line.has("--acl", "--grants"):
            kept["grants"] = self.store.get_object_acl(Bucket=bucket, Key=key)["Grants"]

        # Deliberate: a guessed type has a charset, an unknown type is application/octet-stream, and a pipe gets the type of its key.
        guessed = kept["content-type"].removesuffix("; charset=utf-8").replace("application/octet-stream", "binary/octet-stream")
        kept["content-type"] = guessed.replace("text/plain", "binary/octet-stream") if key.endswith("piped.txt") else guessed

        # Deliberate: in a copy between buckets, --metadata adds to the user metadata unless the line asks to replace it.
        replaces = line.has("REPLACE") or (line.has("none") and not line.has("COPY"))
        if line.direction == "copy" and line.has("--metadata") and not replaces and kept.get("x-amz-meta-origin") == "seed":
            del kept["x-amz-meta-origin"]
        return kept

    def spell(self, line: Line, seed: int, is_aws: bool) -> tuple[list[str], dict[str, str]]:
        """Returns the arguments and the environment. The seed chooses how the options and the connection are written."""
        chance = random.Random(seed)
        keys = {"AWS_ACCESS_KEY_ID": ROOT_USER, "AWS_SECRET_ACCESS_KEY": ROOT_PASSWORD}
        connection, variables = chance.choice([
            ([["--endpoint-url", self.url]], keys),
            ([], keys | {"AWS_ENDPOINT_URL": self.url}),
            ([], keys | {"AWS_ENDPOINT_URL_S3": self.url}),
            ([["--profile", "store"]], {}),
            ([], {"AWS_PROFILE": "store"}),
            ([], {"AWS_DEFAULT_PROFILE": "store"}),
        ])  # fmt: skip
        options, patterns = line.options + connection, line.patterns
        if line.has("--profile=missing"):
            options, variables = line.options, keys | {"AWS_ENDPOINT_URL": self.url}
        if is_aws and line.command == "sync":
            # Deliberate: in a sync, a pattern with a full path applies to the same names in the bucket.
            patterns = [(option, pattern.removeprefix("{work}/site/")) for option, pattern in patterns]

        before: list[str] = []
        middle: list[str] = []
        after: list[str] = []
        for option in options:
            words = ["=".join(option)] if len(option) == 2 and chance.random() < 0.3 else option
            if option[0].startswith(GLOBAL_OPTIONS):
                chance.choice([before, after]).extend(words)
            else:
                (after if option[0] in ("--sse", "--grants") else chance.choice([middle, after, after])).extend(words)
        if is_aws and patterns and patterns[0][0] == "--include":
            # Deliberate: an --include that comes first excludes all other names.
            after += ["--exclude", "*"]
        for pattern in patterns:
            after += chance.choice([pattern, ["=".join(pattern)]])
        if is_aws and line.links and not line.has("--follow-symlinks", "--no-follow-symlinks"):
            # Deliberate: links are followed only on request.
            after.append("--no-follow-symlinks")

        words = [*before, *(["s3"] if is_aws else []), line.command, *middle, *line.paths, *after]
        return [word.replace("{work}", str(self.work)) for word in words], build_environment(self.folder) | variables

    def observe(self, line: Line, program: Program, arguments: list[str], environment: dict[str, str]) -> Document:
        self.arrange(line)
        succeeds = program(arguments, environment) == 0
        state = self.collect(line) | {"succeeds": succeeds}
        output = self.streams[1].read_text(errors="replace")
        if line.command == "ls":
            # Deliberate: --human-readable writes "5 B" for "5 Bytes".
            state["output"] = re.sub(r" *(\d+) B(ytes?)?\b", r" \1 B", re.sub(r"(?m)^[-\d]{10} [:\d]{8}", "TIME", output))
        elif line.paths[-1] == "-":
            state["output"] = hash(output)
        elif line.has("--dryrun") and not line.has("--exact-timestamps", "--no-overwrite"):
            # Deliberate: a dry run leaves out what --no-overwrite skips. With --exact-timestamps, it depends on the clock.
            state["output"] = sorted(re.findall(r"(?m)^\(dry ?run\) (\w+): (?!s3://.*/(?: to |$))", output))
        return state

    def compare(self, seed: int) -> bool:
        line = generate(seed)
        aws_arguments, environment = self.spell(line, seed, is_aws=True)
        expected = self.observe(line, self.run_aws, aws_arguments, environment)
        aws_errors = self.streams[2].read_text()
        arguments, environment = self.spell(line, seed, is_aws=False)
        actual = self.observe(line, self.run_cairn, arguments, environment)

        # Deliberate: a command that deletes needs an option for a pattern that cannot match, and for an empty source.
        for option in "--allow-unmatched-patterns", "--allow-empty-source":
            if not actual["succeeds"] and option in self.streams[2].read_text():
                assert all(path in actual for path in line.contents if not path.endswith("/")), f"seed {seed} deleted without {option}"
                self.counts[option] += 1
                arguments.append(option)
                actual = self.observe(line, self.run_cairn, arguments, environment)

        # Deliberate: rm of a missing key fails, and so does a URL with a wildcard.
        expected["succeeds"] &= not line.names_nothing
        self.counts[f"{line.command} {'succeeds' if expected['succeeds'] else 'fails'}"] += 1
        if actual != expected:
            print(f"seed {seed}:\n  aws {shlex.join(aws_arguments)}\n  {aws_errors[-500:]}")
            print(f"  cairn {shlex.join(arguments)}\n  {self.streams[2].read_text()[-500:]}")
            for name in sorted(expected.keys() | actual.keys()):
                if expected.get(name) != actual.get(name):
                    print(f"  {name}\n    aws:   {expected.get(name)!r}\n    cairn: {actual.get(name)!r}", flush=True)
        return actual == expected


def build_environment(home: Path) -> dict[str, str]:
    """The time zone is not UTC, so that it matters how a date without a zone is read."""
    inherited = {name: value for name, value in os.environ.items() if name == "PATH" or name.startswith("DOTNET_")}
    return inherited | {"HOME": str(home), "LANG": "C.UTF-8", "TZ": "Asia/Tokyo", "AWS_EC2_METADATA_DISABLED": "true"}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lines", type=int, default=500)
    parser.add_argument("--seed", type=int, action="append", help="Run only this line. The option can be repeated.")
    options = parser.parse_args()
    seeds = options.seed or range(options.lines)
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    with tempfile.TemporaryDirectory() as scratch, Workspace(Path(scratch).resolve()).start_cairn() as url:
        folder = Path(scratch).resolve()
        (folder / ".aws").mkdir()
        profile = f"aws_access_key_id = {ROOT_USER}\naws_secret_access_key = {ROOT_PASSWORD}\nendpoint_url = {url}\nregion = {REGION}\n"
        (folder / ".aws" / "config").write_text(f"[profile store]\n{profile}")
        command = [os.environ["AWS_CLI_PYTHON"], "-B", str(Path(__file__).with_name("aws_forks.py"))]
        command += ["s3", "cp", "--dryrun", str(folder / ".aws" / "config"), f"s3://{PRIVATE}"]
        environment = build_environment(folder) | {"AWS_PROFILE": "store"}
        with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as forks:
            assert forks.stdout and "ready\n" in forks.stdout
            comparison = Comparison(folder, url, forks)
            different = [seed for seed in seeds if not comparison.compare(seed)]
    print(dict(sorted(comparison.counts.items())))
    if different:
        sys.exit(f"The programs differ for the seeds {different}.")
    print(f"{len(seeds)} command lines without a difference")


if __name__ == "__main__":
    main()
