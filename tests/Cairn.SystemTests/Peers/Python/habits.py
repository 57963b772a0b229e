"""Every command that copies, and both kinds of backup, work with moto, with Garage, and with the habits of other providers.

Where a server cannot be used, each of them ends and names the cause. Arguments select checks by name. Nothing here shows that the
real providers have only the habits in provider.py.
"""

import gzip
import json
import os
import random
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import provider as habits
from garage import ACCESS_KEY, SECRET_KEY, run_garage
from objects import put_parts, read_folder
from provider import Habit, run_provider
from servers import KEY, ROOT_PASSWORD, ROOT_USER, S3Client, Workspace, connect, fetch, find_port, is_listening, wait_until

MIB = 1 << 20
LARGE = random.Random(1).randbytes(17 * MIB)
FILES = {"a/b c+%41&<ü>": b"odd", "empty": b"", "index.html": b"<p>" * 500, "large": LARGE, "z": b"last"}
SCRIPT = gzip.compress(b"let x = 1;\n" * 500)
FAILURE = range(1, 5)

PROVIDERS: dict[str, list[Habit]] = {
    "aws": [habits.other_region, habits.slow_down, habits.conditional_conflicts, habits.errors_inside_200, habits.short_pages],
    "b2": [habits.slow_down, habits.refused_conditions],
    "r2": [habits.too_many_requests, habits.equal_parts, habits.no_tags, habits.compression_in_transit, habits.transcoding],
    "gcs": [habits.lost_responses, habits.no_batch_deletes, habits.transcoding],
}

# Each habit with the text that names it.
OBSTACLES: dict[str, tuple[Habit, str]] = {
    "expiry": (habits.expiring_token, "ExpiredToken"),
    "301": (habits.permanent_redirect, habits.OTHER_REGION),
    "307": (habits.temporary_redirect, "elsewhere.invalid"),
    "silence": (habits.silence, "did not respond in time"),
}


@dataclass
class Session:
    """Runs commands between a Cairn node and the bucket "far" of another server."""

    workspace: Workspace
    near: str
    far: str
    reset: Callable[[], None] = lambda: None

    def use_credentials(self, user: str, password: str) -> None:
        for side in "AWS", "TARGET", "SOURCE":
            self.workspace.environment |= {f"{side}_ACCESS_KEY_ID": user, f"{side}_SECRET_ACCESS_KEY": password}
        self.workspace.environment |= {"CAIRN_BACKUP_ACCESS_KEY": user, "CAIRN_BACKUP_SECRET_KEY": password, "CAIRN_BACKUP_KEY": KEY}

    def at_far(self, *arguments: str) -> list[str]:
        return [*arguments, "--endpoint", self.far]

    def at_near(self, *arguments: str) -> list[str]:
        return [*arguments, "--endpoint", self.near, "--access-key", ROOT_USER, "--secret-key", ROOT_PASSWORD]

    def run(self, arguments: list[str]) -> str:
        self.reset()
        return self.workspace.cairn(*arguments)


@contextmanager
def open_workspace() -> Iterator[Workspace]:
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "files/a").mkdir(parents=True)
        for name, content in FILES.items():
            (Path(folder) / "files" / name).write_bytes(content)
        yield Workspace(Path(folder))


def read_bucket(store: S3Client, bucket: str, prefix: str = "") -> dict[str, bytes]:
    keys = [entry["Key"] for entry in store.list_objects_v2(Bucket=bucket, Prefix=prefix).get("Contents", [])]
    return {key.removeprefix(prefix): store.get_object(Bucket=bucket, Key=key)["Body"].read() for key in keys}


def empty_bucket(store: S3Client, bucket: str) -> None:
    for entry in store.list_objects_v2(Bucket=bucket).get("Contents", []):
        store.delete_object(Bucket=bucket, Key=entry["Key"])


def check_objects(session: Session, store: S3Client) -> None:
    run, far, folder = session.run, session.at_far, session.workspace.folder
    assert {line.split()[-1] for line in run(far("ls")).splitlines()} == {bucket["Name"] for bucket in store.list_buckets()["Buckets"]}
    run(far("cp", "-r", "files", "s3://far/first"))
    run(far("mv", "-r", "s3://far/first", "s3://far/in"))
    assert read_bucket(store, "far") == {f"in/{name}": content for name, content in FILES.items()}
    assert [json.loads(line)["key"] for line in run(far("ls", "-r", "--json", "s3://far")).splitlines()] == [f"in/{name}" for name in FILES]
    assert run(far("cat", "s3://far/in/index.html")) == FILES["index.html"].decode()

    session.reset()
    session.workspace.run(["sh", "-c", 'cat files/large | "$@"', "sh", os.environ["CAIRN_EXECUTABLE"], *far("cp", "-", "s3://far/in/pipe")])
    assert store.get_object(Bucket="far", Key="in/pipe")["Body"].read() == LARGE
    assert run(far("sync", "files", "s3://far/in", "--delete")) == "delete: s3://far/in/pipe\n"
    run(far("diff", "files", "s3://far/in", "--download"))

    store.put_object(Bucket="far", Key="in/app.js", Body=SCRIPT, ContentEncoding="gzip", ContentType="text/javascript")
    put_parts(store, "in/large", [LARGE[: 5 * MIB + 1], LARGE[5 * MIB + 1 : 16 * MIB], LARGE[16 * MIB :]])
    run(far("sync", "s3://far/in", "copy"))
    assert read_folder(folder / "copy") == FILES | {"app.js": SCRIPT}
    shutil.rmtree(folder / "copy")


def check_two_servers(session: Session, store: S3Client) -> None:
    run, near, home = session.run, session.at_near, connect(session.near)
    expected = read_bucket(store, "far", "in/")
    run(near("migrate", session.far, "--bucket", "far", "--compare-content"))
    assert read_bucket(home, "far", "in/") == expected
    assert home.head_object(Bucket="far", Key="in/app.js")["ContentEncoding"] == "gzip"
    assert "ContentEncoding" not in home.head_object(Bucket="far", Key="in/index.html")

    store.put_object(Bucket="far", Key="mirror/extra", Body=b"x")
    run(near("mirror", "far/in", f"{session.far}/far/mirror", "--remove"))
    assert read_bucket(store, "far", "mirror/") == expected
    run(session.at_far("rm", "-r", "s3://far"))
    assert read_bucket(store, "far") == {}
    assert store.list_multipart_uploads(Bucket="far").get("Uploads", []) == []


def check_bucket_backup(session: Session, store: S3Client) -> None:
    run, near, home, backup = session.run, session.at_near, connect(session.near), f"{session.far}/far/backup"
    run(near("backup", "run", backup, "far"))
    home.delete_object(Bucket="far", Key="in/large")
    run(near("backup", "run", backup, "far"))
    assert sum(map(len, read_bucket(store, "far").values())) > len(LARGE)
    run(["backup", "prune", backup, "--keep", "1s"])
    run(["backup", "verify", backup])
    run(near("backup", "restore", backup, "far", "--to", "restored", "--apply"))
    assert read_bucket(home, "restored") == read_bucket(home, "far") != {}


def wait_for_log(workspace: Workspace, text: str) -> None:
    log = workspace.folder / "cairn.log"
    assert wait_until(lambda: text in log.read_text() or "BackupRun failed" in log.read_text(), 600), log.read_text()[-4000:]
    assert text in log.read_text(), log.read_text()[-4000:]


def check_session(far: str, store: S3Client, credentials: tuple[str, str], reset: Callable[[], None] = lambda: None) -> None:
    """The store is a direct client of the server behind the URL."""
    with open_workspace() as workspace:
        with workspace.start_cairn() as near:
            session = Session(workspace, near, far, reset)
            session.use_credentials(*credentials)
            check_objects(session, store)
            check_two_servers(session, store)
            check_bucket_backup(session, store)
            expected = read_bucket(connect(near), "far")

        reset()
        with workspace.start_cairn("--backup-to", f"{far}/far/store"):
            wait_for_log(workspace, "BackupRun succeeded")
        shutil.rmtree(workspace.folder / "cairn")
        reset()
        with workspace.start_cairn("--restore-from", f"{far}/far/store") as restored:
            assert read_bucket(connect(restored), "far") == expected
    empty_bucket(store, "far")


def check_provider(name: str, node: str) -> None:
    with run_provider(node, PROVIDERS[name]) as provider:
        check_session(provider.url, connect(node), (ROOT_USER, ROOT_PASSWORD), provider.seen.clear)


def check_moto(_: str) -> None:
    port = find_port()
    with open_workspace() as workspace, workspace.serve([os.environ["MOTO_SERVER"], "-p", str(port)], {}, lambda: is_listening(port)):
        store = connect(f"http://127.0.0.1:{port}")
        store.create_bucket(Bucket="far")
        check_session(f"http://127.0.0.1:{port}", store, (ROOT_USER, ROOT_PASSWORD))


def check_garage(_: str) -> None:
    with open_workspace() as workspace, run_garage(workspace, ["far"]) as url:
        check_session(url, connect(url, ACCESS_KEY, SECRET_KEY), (ACCESS_KEY, SECRET_KEY))


def list_commands(session: Session) -> dict[str, list[str]]:
    far, near, backup = session.at_far, session.at_near, f"{session.far}/far/backup"
    return {
        "ls": far("ls", "s3://far/in/"),
        "cat": far("cat", "s3://far/in/z"),
        "cp": far("cp", "files/z", "s3://far/out/z"),
        "mv": far("mv", "s3://far/in/z", "moved"),
        "rm": far("rm", "-r", "s3://far/in"),
        "sync": far("sync", "s3://far/in", "copy"),
        "diff": far("diff", "files", "s3://far/in", "--download"),
        "mirror": near("mirror", "near", f"{session.far}/far/mirror"),
        "migrate": near("migrate", session.far, "--bucket", "far"),
        "backup run": near("backup", "run", f"{backup}-new", "near"),
        "backup verify": ["backup", "verify", backup],
        "backup restore": near("backup", "restore", backup, "near", "--to", "restored", "--apply"),
        "backup prune": ["backup", "prune", backup, "--keep", "1s"],
    }


def check_obstacles(node: str) -> None:
    """The commands run side by side, because those that meet silence take minutes."""

    def run(name: str, habit: Habit, text: str | None) -> None:
        with run_provider(node, [habits.expired_token if (name, habit) == ("ls", habits.expiring_token) else habit]) as provider:
            arguments = list_commands(Session(workspace, near, provider.url))[name]
            output = workspace.cairn(*arguments, exit_codes=[0] if text is None else [3] if name == "migrate" else FAILURE)
            assert text is None or text in output, (name, output)
            assert "SSE-C" not in output and "Unhandled" not in output, (name, output)

    def run_schedule(habit: Habit, text: str) -> None:
        with open_workspace() as own, run_provider(node, [habit]) as provider:
            own.environment |= {name: value for name, value in workspace.environment.items() if name.startswith("CAIRN_BACKUP")}
            with own.start_cairn("--backup-to", f"{provider.url}/far/store"):
                wait_for_log(own, text)

    with open_workspace() as workspace, workspace.start_cairn() as near, ThreadPoolExecutor(32) as pool:
        direct = Session(workspace, near, node)
        direct.use_credentials(ROOT_USER, ROOT_PASSWORD)
        connect(near).create_bucket(Bucket="near")
        connect(near).put_object(Bucket="near", Key="z", Body=b"last")
        connect(node).put_object(Bucket="far", Key="in/z", Body=b"last")
        direct.run(direct.at_near("backup", "run", f"{node}/far/backup", "near"))
        for obstacle, (habit, text) in OBSTACLES.items():
            results = [pool.submit(run, name, habit, text) for name in list_commands(direct)]
            results.append(pool.submit(run_schedule, habit, text))
            if obstacle == "silence":
                results += [pool.submit(run, name, habits.one_silence, None) for name in ("cp", "cat", "backup verify")]
            failures = [str(failure) for result in results if (failure := result.exception())]
            assert not failures, f"{obstacle}:\n" + "\n".join(failures)
    assert read_bucket(connect(node), "far", "in/") == {"z": b"last"}
    empty_bucket(connect(node), "far")


def check_tables(node: str) -> None:
    """No statement of cairn tables fails because of one throttled request or one conflict."""
    port = find_port()
    url = f"http://127.0.0.1:{port}"
    with open_workspace() as workspace, run_provider(node, [habits.slow_down, habits.conditional_conflicts]) as provider:
        command = [os.environ["CAIRN_EXECUTABLE"], "tables", "--tables-store", provider.url, "--tables-address", f"127.0.0.1:{port}"]
        command += ["--tables-grpc-address", "off", "--tables-metrics-address", "off"]
        variables = {"CAIRN_TABLES_STORE_ACCESS_KEY": ROOT_USER, "CAIRN_TABLES_STORE_SECRET_KEY": ROOT_PASSWORD}
        workspace.environment["TABLES_API_KEY"] = workspace.cairn("tables", "key").strip()
        with workspace.serve(command, variables, lambda: fetch(f"{url}/v1/health") is not None):
            for statement in "CREATE TABLE t (n BIGINT)", "INSERT INTO t VALUES (4711)", "SELECT n FROM t":
                provider.seen.clear()
                output = workspace.cairn("sql", statement, "--endpoint", url)
            assert "4711" in output, output


def main() -> None:
    checks: dict[str, Callable[[str], None]] = {name: partial(check_provider, name) for name in PROVIDERS}
    checks |= {"moto": check_moto, "garage": check_garage, "obstacles": check_obstacles, "tables": check_tables}
    with open_workspace() as workspace, workspace.start_cairn() as node:
        for bucket in "before", "far", "last":
            connect(node).create_bucket(Bucket=bucket)
        for name in sys.argv[1:] or checks:
            print(f"checking {name}", file=sys.stderr)
            checks[name](node)
    print("ok")


if __name__ == "__main__":
    main()
