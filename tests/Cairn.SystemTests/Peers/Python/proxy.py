"""Cairn behind nginx with TLS: forms, presigned links, conditions on the client's address and on TLS, and the console below a path."""

import http.client
import json
import os
import re
import ssl
import tempfile
from pathlib import Path

from servers import PROGRAMS, ROOT_PASSWORD, ROOT_USER, Workspace, connect, find_port, is_listening

# The proxy connects from 127.0.0.1, and so can be told from its clients.
OFFICE, ELSEWHERE = "127.0.0.7", "127.0.0.8"
NGINX = """
daemon off; master_process off; pid nginx.pid; error_log stderr;
events {{}}
http {{
    access_log off;
    proxy_set_header Host $http_host;
    proxy_set_header X-Forwarded-For $remote_addr;
    proxy_set_header X-Forwarded-Proto $scheme;
    server {{
        listen 127.0.0.1:{secure} ssl;
        listen 127.0.0.1:{plain};
        ssl_certificate public.crt;
        ssl_certificate_key private.key;
        location / {{ proxy_pass {store}; }}
        location /tools/store/ {{ proxy_pass http://127.0.0.1:{console}/; }}
    }}
}}
"""


class Proxy:
    def __init__(self, folder: Path, secure: int, plain: int) -> None:
        self.trust = ssl.create_default_context(cafile=folder / "public.crt")
        self.secure, self.plain = secure, plain
        self.url = f"https://127.0.0.1:{secure}"

    def send(self, method: str, url: str, body: bytes | None = None, headers: dict[str, str] | None = None) -> http.client.HTTPResponse:
        connection = http.client.HTTPSConnection("127.0.0.1", self.secure, source_address=(OFFICE, 0), context=self.trust)
        connection.request(method, url.removeprefix(self.url), body, headers or {})
        return connection.getresponse()

    def read_anonymously(self, client: str, is_secure: bool) -> int:
        connection = http.client.HTTPConnection("127.0.0.1", self.plain, source_address=(client, 0))
        if is_secure:
            connection = http.client.HTTPSConnection("127.0.0.1", self.secure, source_address=(client, 0), context=self.trust)
        connection.request("GET", "/site/linked", headers={"X-Forwarded-For": OFFICE, "X-Forwarded-Proto": "https"})
        return connection.getresponse().status


def check_links_and_forms(proxy: Proxy) -> None:
    signer, target = connect(proxy.url), {"Bucket": "site", "Key": "linked"}
    assert proxy.send("PUT", signer.generate_presigned_url("put_object", target), b"text").status == 200
    assert proxy.send("GET", signer.generate_presigned_url("get_object", target)).read() == b"text"

    form = signer.generate_presigned_post("site", "posted")
    parts = [f'name="{name}"\r\n\r\n{value}' for name, value in form["fields"].items()] + ['name="file"; filename="a"\r\n\r\ntext']
    body = "".join(f"--edge\r\nContent-Disposition: form-data; {part}\r\n" for part in parts) + "--edge--\r\n"
    response = proxy.send("POST", form["url"], body.encode(), {"Content-Type": "multipart/form-data; boundary=edge"})
    assert (response.status, response.headers["Location"]) == (204, f"{proxy.url}/site/posted"), response.headers


def check_policy(proxy: Proxy, store: str) -> None:
    condition = {"IpAddress": {"aws:SourceIp": f"{OFFICE}/32"}, "Bool": {"aws:SecureTransport": "true"}}
    statement = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::site/*", "Condition": condition}
    connect(store).put_bucket_policy(Bucket="site", Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    statuses = [proxy.read_anonymously(client, is_secure) for client, is_secure in [(OFFICE, True), (OFFICE, False), (ELSEWHERE, True)]]
    assert statuses == [200, 403, 403], statuses


def check_console(proxy: Proxy) -> None:
    page = proxy.send("GET", "/tools/store/buckets", headers={"Accept": "text/html"}).read().decode()
    files = re.findall(r'(?:src|href)="(/[^"]*)"', page)
    assert files and all(file.startswith("/tools/store/") and proxy.send("GET", file).status == 200 for file in files), page

    headers = {"X-Cairn-Console": "1", "Origin": proxy.url}
    credential = json.dumps({"user": ROOT_USER, "password": ROOT_PASSWORD}).encode()
    cookie = proxy.send("POST", "/tools/store/cairn/admin/v1/session", credential, headers).headers["Set-Cookie"]
    assert "secure" in cookie.lower(), cookie
    assert proxy.send("GET", "/tools/store/s3/site/linked", headers=headers | {"Cookie": cookie.split(";")[0]}).read() == b"text"


def main() -> None:
    secure, plain, console = find_port(), find_port(), find_port()
    options = ["--trusted-proxies", "127.0.0.1", "--console-address", f"127.0.0.1:{console}", "--console-path", "/tools/store"]
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        subject = ["-subj", "/CN=proxy", "-addext", "subjectAltName=IP:127.0.0.1", "-addext", "keyUsage=digitalSignature,keyCertSign"]
        workspace.run([PROGRAMS / "openssl", "req", "-x509", "-noenc", "-keyout", "private.key", "-out", "public.crt", *subject])
        # This build of nginx expects these folders below its prefix.
        for name in "log", "tmp":
            (workspace.folder / "var" / name / "nginx").mkdir(parents=True)
        with workspace.start_cairn(*options) as store:
            (workspace.folder / "nginx.conf").write_text(NGINX.format(secure=secure, plain=plain, console=console, store=store))
            command: list[str | Path] = [PROGRAMS.parent / "sbin/nginx", "-p", folder, "-c", f"{folder}/nginx.conf"]
            # Started by root, nginx looks for the group "nobody", which Debian does not have.
            command += ["-g", "user root;"] if os.getuid() == 0 else []
            with workspace.serve(command, {}, lambda: is_listening(secure)):
                proxy = Proxy(workspace.folder, secure, plain)
                connect(store).create_bucket(Bucket="site")
                check_links_and_forms(proxy)
                check_policy(proxy, store)
                check_console(proxy)
    print("ok")


if __name__ == "__main__":
    main()
