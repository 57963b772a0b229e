"""An S3 server with the habits of other providers. It is a proxy in front of a Cairn node, and does not check signatures.

A habit is a function that gets a request and a function that passes it on. The docstring of each habit names its source.
"""

import gzip
import http.client
import http.server
import re
import threading
import urllib.parse
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial

from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from servers import REGION, ROOT_PASSWORD, ROOT_USER

OTHER_REGION = "eu-west-2"
DECLARATION = b'<?xml version="1.0" encoding="UTF-8"?>\n'


@dataclass
class Request:
    provider: "Provider"
    method: str
    path: str
    query: dict[str, str]
    headers: dict[str, str]
    body: bytes

    @property
    def bucket(self) -> str:
        return self.path.split("/")[1]

    @property
    def key(self) -> str:
        return self.path[len(self.bucket) + 2 :]

    @property
    def is_copy(self) -> bool:
        return "x-amz-copy-source" in self.headers

    @property
    def is_completion(self) -> bool:
        return self.method == "POST" and "uploadId" in self.query

    @property
    def is_listing(self) -> bool:
        return self.method == "GET" and ("list-type" in self.query or "versions" in self.query)

    @property
    def reads_object(self) -> bool:
        return self.method in ("GET", "HEAD") and self.key != "" and set(self.query) <= {"versionId", "partNumber"}

    def is_first(self, habit: str) -> bool:
        """Whether the habit sees this operation for the first time since the provider was reset."""
        operation = (habit, self.method, self.key != "", self.is_copy, frozenset(self.query))
        with self.provider.lock:
            is_first = operation not in self.provider.seen
            self.provider.seen.add(operation)
        return is_first


@dataclass
class Response:
    status: int
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes = b""
    # If this is set, the connection closes after so many bytes of the body.
    cut_after: int | None = None

    def with_body(self, body: bytes) -> "Response":
        return Response(self.status, self.headers | {"content-length": str(len(body))}, body)


type Forward = Callable[[Request], Response]
type Habit = Callable[[Request, Forward], Response]


def error(status: int, code: str, headers: dict[str, str] | None = None, details: str = "") -> Response:
    return Response(status, headers or {}, f"<Error><Code>{code}</Code><Message>A habit.</Message>{details}</Error>".encode())


def errors_inside_200(request: Request, forward: Forward) -> Response:
    """AWS sends the status and keep-alive whitespace before it knows the outcome, and reports single keys of a deletion.

    docs.aws.amazon.com/AmazonS3/latest/API: API_CompleteMultipartUpload.html, API_CopyObject.html and API_DeleteObjects.html.
    """
    if request.is_copy or request.is_completion:
        if request.is_first("error"):
            return Response(200, {}, DECLARATION + b"   " + error(500, "InternalError").body)
        if request.is_first("no result"):
            return Response(200, {}, DECLARATION + b"   ")
    if "delete" in request.query and request.is_first("error"):
        keys = re.findall(rb"<Key>.*?</Key>", request.body)
        errors = b"".join(b"<Error>%s<Code>InternalError</Code></Error>" % key for key in keys)
        return Response(200, {}, b"<DeleteResult>%s</DeleteResult>" % errors)
    return forward(request)


def slow_down(request: Request, forward: Forward) -> Response:
    """docs.aws.amazon.com/AmazonS3/latest/userguide/optimizing-performance.html. B2 responds with 503 when it is busy too."""
    return error(503, "SlowDown") if request.is_first("slow down") else forward(request)


def too_many_requests(request: Request, forward: Forward) -> Response:
    """developers.cloudflare.com/r2/api/error-codes and cloud.google.com/storage/docs/retry-strategy."""
    if request.method != "GET" and request.is_first("429"):
        return error(429, "TooManyRequests", {"retry-after": "1"})
    return forward(request)


def conditional_conflicts(request: Request, forward: Forward) -> Response:
    """docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html."""
    if request.method == "PUT" and {"if-match", "if-none-match"} & set(request.headers) and request.is_first("conflict"):
        return error(409, "ConditionalRequestConflict")
    return forward(request)


def other_region(request: Request, forward: Forward) -> Response:
    """A bucket accepts only requests for its own region (docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html)."""
    if request.bucket and f"/{OTHER_REGION}/s3/" not in request.headers.get("authorization", ""):
        return permanent_redirect(request, forward)
    return forward(request)


def permanent_redirect(request: Request, _: Forward) -> Response:
    """The same, from an endpoint that never serves the bucket."""
    endpoint = f"<Endpoint>{request.bucket}.s3.{OTHER_REGION}.example.invalid</Endpoint>"
    return error(301, "PermanentRedirect", {"x-amz-bucket-region": OTHER_REGION}, endpoint)


def temporary_redirect(request: Request, _: Forward) -> Response:
    """AWS sends these for a new bucket (docs.aws.amazon.com/AmazonS3/latest/userguide/Redirects.html)."""
    return error(307, "TemporaryRedirect", {"location": f"http://elsewhere.invalid{request.path}"})


def short_pages(request: Request, forward: Forward) -> Response:
    """A page may have fewer keys than were asked for, or none, and ListBuckets has pages too.

    docs.aws.amazon.com/AmazonS3/latest/API: API_ListObjectsV2.html and API_ListBuckets.html.
    """
    token = request.query.get("continuation-token")
    if request.path == "/":
        request.query = {}
        body, index = forward(request).body, int(token or 0)
        buckets = re.findall(rb"<Bucket>.*?</Bucket>", body)
        more = b"<ContinuationToken>%d</ContinuationToken>" % (index + 1) if index + 1 < len(buckets) else b""
        return Response(200, {}, re.sub(rb"<Buckets>.*</Buckets>", b"<Buckets>%s</Buckets>%s" % (buckets[index], more), body))
    if request.is_listing:
        if "list-type" in request.query and token is None:
            more = b"<IsTruncated>true</IsTruncated><NextContinuationToken>start</NextContinuationToken>"
            return Response(200, {}, b"<ListBucketResult>%s</ListBucketResult>" % more)
        if token == "start":
            del request.query["continuation-token"]
        request.query["max-keys"] = str(min(2, int(request.query.get("max-keys", 2))))
    return forward(request)


def transcoding(request: Request, forward: Forward) -> Response:
    """A client that does not accept gzip gets the whole object decompressed (cloud.google.com/storage/docs/transcoding)."""
    response = forward(request)
    if response.headers.get("content-encoding") != "gzip" or "gzip" in request.headers.get("accept-encoding", ""):
        return response
    request.headers.pop("range", None)
    method, request.method = request.method, "GET"
    whole = forward(request)
    request.method = method
    del whole.headers["content-encoding"]
    return whole.with_body(gzip.decompress(whole.body))


def compression_in_transit(request: Request, forward: Forward) -> Response:
    """A proxy compresses text for a client that accepts gzip, and weakens the ETag (nginx.org/en/docs/http/ngx_http_gzip_module.html)."""
    response = forward(request)
    is_text = response.headers.get("content-type", "").startswith("text/") and "content-encoding" not in response.headers
    if response.status != 200 or not is_text or "gzip" not in request.headers.get("accept-encoding", ""):
        return response
    response.headers |= {"content-encoding": "gzip", "etag": "W/" + response.headers["etag"]}
    return response.with_body(gzip.compress(response.body))


def refused_conditions(request: Request, forward: Forward) -> Response:
    """B2 refuses conditional writes, as its users report (github.com/sathinduga/obsidian-s3-sync-and-backup/issues/78)."""
    if request.method not in ("GET", "HEAD") and {"if-match", "if-none-match"} & set(request.headers):
        return error(501, "NotImplemented")
    return forward(request)


def equal_parts(request: Request, forward: Forward) -> Response:
    """All parts but the last must have the same size (developers.cloudflare.com/r2/objects/multipart-objects)."""
    if request.is_completion:
        parts = forward(Request(request.provider, "GET", request.path, dict(request.query), {}, b"")).body
        sizes = [int(size) for size in re.findall(rb"<Size>(\d+)</Size>", parts)]
        if len(set(sizes[:-1])) > 1 or sizes[-1:] > sizes[:1]:
            return error(400, "InvalidPart")
    return forward(request)


def no_tags(request: Request, forward: Forward) -> Response:
    """R2 has no tags (developers.cloudflare.com/r2/api/s3/api)."""
    return error(501, "NotImplemented") if "tagging" in request.query else forward(request)


def no_batch_deletes(request: Request, forward: Forward) -> Response:
    """Google Cloud Storage refuses DeleteObjects with status 400, as its users report (github.com/minio/mc/issues/4778)."""
    return error(400, "NotImplemented") if "delete" in request.query else forward(request)


def lost_responses(request: Request, forward: Forward) -> Response:
    """The server does the work, and the connection then breaks (cloud.google.com/storage/docs/retry-strategy).

    A repeated completion gets NoSuchUpload. The response that starts an upload is spared, because no client can abort that upload.
    """
    if request.is_completion and (request.path, request.query["uploadId"]) in request.provider.seen:
        return error(404, "NoSuchUpload")
    response = forward(request)
    if request.is_completion:
        request.provider.seen.add((request.path, request.query["uploadId"]))
    if response.status >= 300 or "uploads" in request.query or not request.is_first("lost"):
        return response
    if request.method != "GET":
        raise ConnectionAbortedError
    response.cut_after = len(response.body) // 2
    return response


def expiring_token(request: Request, forward: Forward) -> Response:
    """The token expires at the first request for an object. A response to HEAD cannot carry the code.

    docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html.
    """
    if request.bucket == "far" and (request.key or request.method != "GET"):
        request.provider.seen.add("expired")
    return expired_token(request, forward) if "expired" in request.provider.seen else forward(request)


def expired_token(_: Request, __: Forward) -> Response:
    return error(400, "ExpiredToken")


def silence(request: Request, _: Forward) -> Response:
    """The server accepts a request and never responds, as a frozen node behind a load balancer does."""
    request.provider.closed.wait()
    raise ConnectionAbortedError


def one_silence(request: Request, forward: Forward) -> Response:
    """The same, for the first request that transfers an object."""
    if request.bucket == "far" and request.key and request.method != "HEAD":
        with request.provider.lock:
            is_first = "silent" not in request.provider.seen
            request.provider.seen.add("silent")
        if is_first:
            return silence(request, forward)
    return forward(request)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "Provider"

    def handle(self) -> None:
        with suppress(ConnectionError):
            super().handle()

    def respond(self) -> None:
        path, _, query = self.path.partition("?")
        headers = {name.lower(): value for name, value in self.headers.items()}
        body = self.rfile.read(int(headers.get("content-length", 0)))
        request = Request(self.server, self.command, path, dict(urllib.parse.parse_qsl(query, keep_blank_values=True)), headers, body)
        response = self.server.forward(request)
        self.send_response_only(response.status)
        for name, value in ({"content-length": str(len(response.body))} | response.headers).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(response.body[: response.cut_after])
        self.close_connection |= response.cut_after is not None

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = respond


class Provider(http.server.ThreadingHTTPServer):
    """The first habit sees a request first."""

    request_queue_size = 128

    def __init__(self, node: str, habits: Sequence[Habit]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.node = node
        self.lock = threading.Lock()
        self.closed = threading.Event()
        self.seen: set[object] = set()
        self.forward: Forward = self.send_to_node
        for habit in reversed(habits):
            self.forward = partial(lambda request, habit, rest: habit(request, rest), habit=habit, rest=self.forward)

    def send_to_node(self, request: Request) -> Response:
        # Other providers have neither of the two admin APIs.
        if request.bucket in ("cairn", "minio"):
            return error(404, "NoSuchBucket")
        target = f"{request.path}?{urllib.parse.urlencode(request.query, quote_via=urllib.parse.quote)}".rstrip("?")
        own = ("authorization", "host", "expect", "x-amz-date", "x-amz-content-sha256", "x-amz-security-token")
        headers = {name: value for name, value in request.headers.items() if name not in own}
        signed = AWSRequest(request.method, self.node + target, headers, request.body)
        S3SigV4Auth(Credentials(ROOT_USER, ROOT_PASSWORD), "s3", REGION).add_auth(signed)
        connection = http.client.HTTPConnection(self.node.removeprefix("http://"))
        try:
            connection.request(request.method, target, request.body or None, dict(signed.headers))
            reply = connection.getresponse()
            headers = {name.lower(): value for name, value in reply.getheaders()}
            headers.pop("transfer-encoding", None)
            return Response(reply.status, headers | {"server": "Provider"}, reply.read())
        finally:
            connection.close()


@contextmanager
def run_provider(node: str, habits: Sequence[Habit]) -> Iterator[Provider]:
    with Provider(node, habits) as provider:
        threading.Thread(target=provider.serve_forever, daemon=True).start()
        try:
            yield provider
        finally:
            provider.closed.set()
            provider.shutdown()
