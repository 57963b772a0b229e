"""Generates a random tree and an `aws s3` command line from a seed. aws_cli.py runs them."""

import random
from dataclasses import dataclass, field

PRIVATE, PUBLIC = "private-files", "public-files"
NAMES = [
    "a.txt", "b.txt", "B.JPG", "index.html", "data.json", "plain", "-dash.csv", ".hidden", "x[1].png", "sp ace+%41.txt", "ü😀.txt",
    "docs/a.txt", "docs/old/c.csv", "docs-old/a.txt", "docs.txt", "img/1.png", "img/2.png", "img/z.jpg", "@types/q&a=#?.json",
]  # fmt: skip
PATTERNS = [
    "*", "*.txt", "*.png", "docs/*", "docs*", "*/old/*", "*/*", "?.txt", "??.txt", "a.txt", "index.html", "img/[0-9].png", "[!a-c]*",
    "*.[jJ][pP][gG]", "x[[]1].png", "x[1].png", "*[]]*", "[z-a]*", "[a-]*", "x[*", ".*", "*a*", "**/a.txt", "*.{txt,png}", "@types/*",
    "sp ace*", "*.tmp",
]  # fmt: skip
UNMATCHED_PATTERNS = ["./docs/*", "docs/", "docs", "/docs/*", "~/docs/*", f"s3://{PRIVATE}/docs/*", "../*", "site/docs/*", ""]
HEADER_VALUES = {
    "--content-type": ["text/x-special", "text/html; charset=latin1", ""],
    "--cache-control": ["max-age=60", "public, max-age=31536000, immutable", "file://{work}/header", ""],
    "--content-disposition": ['attachment; filename="a b.txt"', "inline"],
    "--content-encoding": ["br", "identity"],
    "--content-language": ["de-CH", "en, fr"],
    "--expires": [
        "2034-01-01T00:00:00Z", "2034-06-01T12:30:00+02:00", "2034-06-01T12:30:00.750-0700", "2034-02-03", "2034-02-03 04:05:06",
        "Wed, 21 Oct 2037 07:28:00 GMT", "Mon, 21 Oct 2037 07:28:00 +0100", "Sat Feb  4 01:02:03 UTC 2034", "2000000000", "0",
        "20340203T040506Z", "1 March 2034",
    ],
    "--metadata": [
        "a=1", "a=1,B=two words", "a=1, b = 2", 'list="1,2",c=3', "q='it\\'s'", "a=x\\,y,b=", "url=https://h/p?a=b&c=d", "{}",
        '{"a": "1,b=2", "Mixed-Case": "x"}', "file://{work}/metadata", "a@=file://{work}/header", "origin=new",
    ],
}  # fmt: skip
OTHER_VALUES = {
    "--acl": ["private", "public-read", "bucket-owner-full-control"],
    "--grants": ["read=uri=http://acs.amazonaws.com/groups/global/AllUsers"],
    "--storage-class": ["STANDARD", "REDUCED_REDUNDANCY", "STANDARD_IA"],
    "--website-redirect": ["/other.html"],
}
CHECKSUMS = ["CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256", "SHA512", "XXHASH64", "XXHASH3", "XXHASH128"]
WRONG_OPTIONS = [
    ["--expires", "soon"], ["--metadata", "a"], ["--metadata", '{"a": 1}'], ["--metadata", "a=1,a=2"], ["--metadata", "file://missing"],
    ["--copy-props", "some"], ["--metadata-directive", "replace"], ["--grants", "write=id=1"], ["--page-size", "many"], ["--dryrun=no"],
    ["--checksum-algorithm", "CRC16"], ["--no-such-option"], ["--output", "xml"], ["--profile=missing"],
]  # fmt: skip
IDLE_OPTIONS = [
    ["--no-cli-pager"], ["--no-paginate"], ["--output", "json"], ["--color", "off"], ["--region", "us-east-1"], ["--no-verify-ssl"],
    ["--cli-read-timeout", "0"], ["--cli-connect-timeout", "6000"],
]  # fmt: skip


@dataclass
class Line:
    """A command line and what exists before it runs. {work} in a word stands for the working folder."""

    command: str
    direction: str
    paths: list[str] = field(default_factory=list)
    options: list[list[str]] = field(default_factory=list)
    patterns: list[tuple[str, str]] = field(default_factory=list)
    # The contents by local path or s3:// URL, in the order in which they are written.
    contents: dict[str, bytes] = field(default_factory=dict)
    # The files that are newer than every object. All others are older.
    recent: set[str] = field(default_factory=set)
    links: dict[str, str] = field(default_factory=dict)
    names_nothing: bool = False

    def has(self, *words: str) -> bool:
        return any(word in option for option in self.options for word in words)


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        command = self.random.choices(["cp", "mv", "sync", "rm", "ls"], [7, 3, 7, 2, 2])[0]
        self.line = Line(command, "bucket" if command in ("rm", "ls") else self.pick("upload", "download", "copy"))

    def pick[T](self, *choices: T) -> T:
        return self.random.choice(choices)

    def chance(self, percent: int) -> bool:
        return self.random.randrange(100) < percent

    def maybe(self, percent: int, *words: str) -> None:
        if self.chance(percent):
            self.line.options.append(list(words))

    def generate(self) -> Line:
        line = self.line
        bucket = self.pick(PRIVATE, PUBLIC)
        source = "site" if line.direction == "upload" else f"s3://{bucket}{self.pick('', '/in', '/in/deep er')}"
        other = PUBLIC if bucket == PRIVATE else PRIVATE
        targets = [f"s3://{other}", f"s3://{other}/out"] + ([f"s3://{bucket}/out"] if "/in" in source else [])
        target = "site" if line.direction == "download" else self.pick(*targets)
        names = self.random.sample(NAMES, self.pick(0, 1, 3, 4, 5, 6, 7, 7))
        line.contents |= {f"{source}/{name}": self.random.randbytes(self.pick(0, 9, 40)).hex().encode() for name in names}
        if line.direction in ("upload", "download") and names and self.chance(4):
            line.contents[f"{source}/{names[0]}"] = b"large" + bytes(9 << 20)
        if "/in" in source:
            line.contents[f"{source}-old/a.txt"] = b"beside the source"
        if line.direction != "upload" and self.chance(10):
            line.contents[f"{source}/{self.pick('docs/', 'void/')}"] = b""

        if line.command == "ls":
            self.add_listing(source)
        elif line.command == "sync" or self.chance(60):
            self.add_trees(source, target, names)
        else:
            self.add_single(source, target, names)
        self.add_options(bucket)
        return line

    def spell(self, folder: str) -> str:
        if folder.startswith("s3://"):
            return folder + self.pick("", "/")
        return self.pick("site", "site/", "./site", "site/.", "{work}/site", "{work}/site/", "../work/site")

    def add_listing(self, source: str) -> None:
        url = self.pick(source, source + "/", source + "/", source + "/do", source + "/docs/", source + "/a.txt", "s3://", "s3://missing")
        self.line.paths = [url.removeprefix("s3://") if self.chance(30) else url]
        for option in "--recursive", "--summarize", "--human-readable":
            self.maybe(40, option)
        self.maybe(20, "--bucket-name-prefix", "pub")

    def add_trees(self, source: str, target: str, names: list[str]) -> None:
        line = self.line
        line.paths = [self.spell(source)]
        if line.command == "sync":
            self.maybe(60, "--delete")
            self.maybe(20, "--size-only")
            self.maybe(15, "--exact-timestamps")
        else:
            line.options.append(["--recursive"])
        if line.direction == "upload":
            line.contents["site/always.txt"] = b"keeps the folder in existence"
            if self.chance(25):
                line.contents["outside/far.txt"] = b"behind a link"
                line.links = {"site/link.txt": "../outside/far.txt", "site/linked": "../outside"}
                self.maybe(30, "--no-follow-symlinks")
                self.maybe(0 if line.command == "mv" else 40, "--follow-symlinks")
        elif line.command != "sync" and self.chance(5):
            line.paths = [source + self.pick("/*", "/dosc")]
            line.names_nothing = line.paths[0].endswith("*")
        if line.command == "cp" and line.direction == "copy" and self.chance(20):
            line.paths.append(line.paths[0])
            line.options.append(["--metadata-directive", "REPLACE"])
        elif line.command != "rm":
            line.paths.append(self.spell(target))
            self.add_target(source, target, names)
        self.add_patterns(self.pick(0, 0, 1, 1, 2, 3))

    def add_target(self, source: str, target: str, names: list[str]) -> None:
        """Adds entries that are equal, different or extra. Times agree with contents, because the AWS CLI compares only times."""
        line = self.line
        for name in self.random.sample(NAMES, self.pick(0, 2, 4)) + names[: self.pick(0, 2, 4)]:
            original = line.contents.get(f"{source}/{name}")
            if f"{target}/{name}" in line.contents:
                continue
            if original is None or self.chance(40):
                line.contents[f"{target}/{name}"] = b"old"
            elif self.chance(50) or not original or line.direction == "copy":
                line.contents[f"{target}/{name}"] = original
            else:
                line.contents[f"{target}/{name}"] = b"x" * len(original)
                line.recent.add(f"site/{name}")

    def add_single(self, source: str, target: str, names: list[str]) -> None:
        line = self.line
        name = names[0] if names else "missing.txt"
        line.paths = [f"{source}/{name}"]
        if line.command == "rm":
            line.names_nothing = not names
        elif line.command == "cp" and line.direction != "copy" and self.chance(25):
            line.paths = ["-", f"{target}/piped.txt"] if line.direction == "upload" else [line.paths[0], "-"]
            self.maybe(50, "--expected-size", "1000")
            return
        else:
            line.paths.append(self.pick(f"{target}/", f"{target}/new/", f"{target}/renamed", f"{target}/{name}", target))
            if self.chance(50):
                line.contents[f"{target}/{name}"] = b"old"
        self.add_patterns(self.pick(0, 0, 0, 1) if names else 0)

    def add_patterns(self, count: int) -> None:
        line = self.line
        for index in range(count):
            pattern = self.pick(*(UNMATCHED_PATTERNS if self.chance(10) else PATTERNS))
            if line.direction in ("upload", "download") and pattern in PATTERNS and self.chance(25):
                pattern = "{work}/site/" + pattern
            line.patterns.append(("--include" if self.chance(50 if index else 15) else "--exclude", pattern))

    def add_options(self, bucket: str) -> None:
        line = self.line
        self.maybe(20, *self.pick(*IDLE_OPTIONS))
        self.maybe(15, "--page-size", self.pick("1", "3", "5000"))
        if line.command == "ls" or (line.command != "mv" and line.direction == "download"):
            self.maybe(20 if bucket == PUBLIC else 4, "--no-sign-request")
        if line.command == "ls":
            return
        self.maybe(0 if "-" in line.paths else 10, "--dryrun")
        self.maybe(25, self.pick("--quiet", "--only-show-errors"))
        if line.command == "rm":
            return
        self.maybe(15, "--no-progress")
        self.maybe(15, "--no-overwrite")
        self.maybe(5, self.pick("--force-glacier-transfer", "--ignore-glacier-warnings"))
        if line.direction == "download":
            self.maybe(10, "--checksum-mode", "ENABLED")
            self.maybe(5, "--case-conflict", "ignore")
        elif self.chance(20) and not line.has("--recursive") and line.command != "sync" and not line.patterns:
            # The AWS CLI checks some values only when it has something to copy.
            line.options = [self.pick(*WRONG_OPTIONS)]
        else:
            self.add_upload_options()

    def add_upload_options(self) -> None:
        line = self.line
        if not line.has("--metadata-directive"):
            self.maybe(20, "--metadata-directive", self.pick("REPLACE", "REPLACE", "COPY"))
        if not (line.has("COPY") and line.direction == "copy"):
            for option, values in HEADER_VALUES.items():
                self.maybe(30 if option in ("--metadata", "--expires") else 12, option, self.pick(*values))
        for option, values in OTHER_VALUES.items():
            self.maybe(0 if line.has("--acl") and option == "--grants" else 7, option, self.pick(*values))
        self.maybe(20, "--copy-props", self.pick("none", "metadata-directive", "default"))
        self.maybe(10, "--no-guess-mime-type")
        self.maybe(12, "--checksum-algorithm", self.pick(*CHECKSUMS))
        self.maybe(15, "--sse", *self.pick([], [], ["AES256"], ["aws:kms"], ["aws:kms", "--sse-kms-key-id", "first"]))


def generate(seed: int) -> Line:
    return Generator(seed).generate()
