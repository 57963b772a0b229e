"""A running release of the released chart gets TLS, an Ingress, a ServiceMonitor and first buckets, through upgrade.sh.

The API server, the StatefulSet controller and the nodes are real. No Ingress controller or Prometheus Operator runs: the script follows
the Ingress and the ServiceMonitor to a pod itself.
"""

import base64
import hmac
import json
import os
import ssl
import subprocess
import sys
import tempfile
from contextlib import closing
from http.client import HTTPSConnection
from pathlib import Path

from helm import CHART, PROGRAMS, REPOSITORY, helm, kubectl, start_kubernetes
from helm_kubelet import Kubelet, create_network, find_container_port
from servers import ROOT_PASSWORD, ROOT_USER, Document, Workspace, connect, wait_until

RELEASED_COMMIT = "d2ce8137"
SERVICE = "cairn.default.svc"
APP_SECRET = "secret-of-the-application"
TIMEOUT_SECONDS = 300


def get(workspace: Workspace, *arguments: str) -> Document:
    return json.loads(kubectl(workspace, "get", *arguments, "--output=json"))


def apply(workspace: Workspace, version: str, kind: str, name: str, content: Document) -> None:
    (workspace.folder / "object.json").write_text(json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name}} | content))
    kubectl(workspace, "apply", "--filename=object.json")


def issue_certificate(workspace: Workspace) -> str:
    names = ["-subj", "/CN=cairn", "-addext", f"subjectAltName=DNS:{SERVICE}"]
    workspace.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "tls.key", "-out", "tls.crt", *names])
    certificate, key = (workspace.folder / "tls.crt").read_text(), (workspace.folder / "tls.key").read_text()
    apply(workspace, "v1", "Secret", "cairn-tls", {"stringData": {"tls.crt": certificate, "tls.key": key, "ca.crt": certificate}})
    return certificate


def request(authority: str, host: str, port: int, path: str, headers: dict[str, str]) -> tuple[int, str]:
    with closing(HTTPSConnection(host, port, timeout=60, context=ssl.create_default_context(cadata=authority))) as connection:
        connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        return response.status, response.read().decode()


def find_target_port(workspace: Workspace, service: Document, name: str) -> int:
    [port] = [port for port in service["spec"]["ports"] if port["name"] == name]
    return find_container_port(get(workspace, "pod/cairn-0"), port["targetPort"])


def prepare_monitoring(workspace: Workspace) -> None:
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": "monitoring.coreos.com",
        "scope": "Namespaced",
        "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
    }
    apply(workspace, "apiextensions.k8s.io/v1", "CustomResourceDefinition", "servicemonitors.monitoring.coreos.com", {"spec": spec})

    def encode(data: bytes) -> bytes:
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    claims = b".".join(encode(json.dumps(part).encode()) for part in [{"alg": "HS512"}, {"iss": "prometheus", "sub": ROOT_USER}])
    token = claims + b"." + encode(hmac.digest(ROOT_PASSWORD.encode(), claims, "sha512"))
    apply(workspace, "v1", "Secret", "cairn-metrics", {"stringData": {"token": token.decode()}})


def install_released_chart(workspace: Workspace, kubelet: Kubelet) -> None:
    settings = {"CAIRN_ROOT_USER": ROOT_USER, "CAIRN_ROOT_PASSWORD": ROOT_PASSWORD, "CAIRN_CLUSTER_SECRET": ROOT_PASSWORD * 2}
    apply(workspace, "v1", "Secret", "cairn", {"stringData": settings | {"APP_SECRET": APP_SECRET}})
    archive = workspace.folder / "released.tar.gz"
    workspace.run(["git", "-C", REPOSITORY, "archive", "--output", archive, f"{RELEASED_COMMIT}:deploy/helm", "cairn"])
    helm(workspace, "install", "cairn", archive, "--set", "drivesPerNode=1,environment.CAIRN_LEAVE_SECONDS=0")
    assert wait_until(lambda: kubelet.sync() == 4, TIMEOUT_SECONDS), "The pods did not become ready."


def upgrade(workspace: Workspace, kubelet: Kubelet) -> None:
    before = get(workspace, "statefulset/cairn")["spec"]
    helm(workspace, "upgrade", "cairn", CHART, "--reuse-values")
    assert get(workspace, "statefulset/cairn")["spec"] == before, "The new chart alone must not change the pods."

    helm(workspace, "upgrade", "cairn", CHART, "--reuse-values", "--values", CHART.parent / "example-values.yaml")
    variables = workspace.environment | {"PATH": f"{PROGRAMS}:{os.environ['PATH']}", "CAIRN_PATIENCE": str(TIMEOUT_SECONDS)}
    script = subprocess.Popen([REPOSITORY / "deploy/kubernetes/upgrade.sh"], env=variables, stdout=sys.stderr)

    def has_finished() -> bool:
        assert kubelet.sync() >= 3, "Two pods are down at once."
        return script.poll() is not None

    try:
        assert wait_until(has_finished, 4 * TIMEOUT_SECONDS) and script.returncode == 0, "upgrade.sh failed."
    finally:
        script.kill()


def check_buckets(workspace: Workspace) -> None:
    os.environ["AWS_CA_BUNDLE"] = str(workspace.folder / "tls.crt")
    s3 = connect(f"https://{SERVICE}:9000", "app-key", APP_SECRET)
    assert {bucket["Name"] for bucket in s3.list_buckets()["Buckets"]} >= {"assets", "logs", "photos", "uploads"}
    assert s3.get_bucket_versioning(Bucket="photos")["Status"] == "Enabled"
    assert s3.get_object(Bucket="earlier", Key="key")["Body"].read() == b"written without TLS"


def check_ingress(workspace: Workspace, authority: str) -> None:
    spec = get(workspace, "ingress/cairn")["spec"]
    assert spec["tls"] == [{"secretName": "example-tls", "hosts": ["s3.example.com", "console.example.com"]}], spec
    backends = {rule["host"]: rule["http"]["paths"][0]["backend"]["service"] for rule in spec["rules"]}
    for host, path, expected in [("s3.example.com", "/assets", "<ListBucketResult"), ("console.example.com", "/", "<html")]:
        port = find_target_port(workspace, get(workspace, "service", backends[host]["name"]), backends[host]["port"]["name"])
        status, body = request(authority, SERVICE, port, path, {"Host": host})
        assert status == 200 and expected in body, (host, status, body)


def check_monitor(workspace: Workspace, kubelet: Kubelet) -> None:
    def read(reference: Document) -> str:
        return kubelet.secrets[reference["name"]][reference["key"]]

    spec = get(workspace, "servicemonitor/cairn")["spec"]
    selector = ",".join(f"{name}={value}" for name, value in spec["selector"]["matchLabels"].items())
    [service] = get(workspace, "services", "--selector", selector)["items"]
    for endpoint, metric in zip(spec["endpoints"], ["cairn_node_online", "miniodb_health_check_status"], strict=True):
        assert endpoint["scheme"] == "https"
        tls, headers = endpoint["tlsConfig"], {}
        target = (read(tls["ca"]["secret"]), tls["serverName"], find_target_port(workspace, service, endpoint["port"]), endpoint["path"])
        if "authorization" in endpoint:
            assert request(*target, {})[0] == 403
            headers["Authorization"] = f"Bearer {read(endpoint['authorization']['credentials'])}"
        status, body = request(*target, headers)
        assert status == 200 and metric in body, (endpoint, status, body)


def check(workspace: Workspace, kubelet: Kubelet) -> None:
    prepare_monitoring(workspace)
    install_released_chart(workspace, kubelet)
    s3 = connect(f"http://{SERVICE}:9000")
    s3.create_bucket(Bucket="earlier")
    s3.put_object(Bucket="earlier", Key="key", Body=b"written without TLS")

    authority = issue_certificate(workspace)
    upgrade(workspace, kubelet)
    check_buckets(workspace)
    check_ingress(workspace, authority)
    check_monitor(workspace, kubelet)

    renewed = issue_certificate(workspace)
    kubelet.sync()
    assert wait_until(lambda: ssl.get_server_certificate((SERVICE, 9000)) == renewed, TIMEOUT_SECONDS), "The certificate was not renewed."


def main() -> None:
    if sys.argv[1:] != ["--isolated"]:
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", "--mount", sys.executable, "-B", __file__, "--isolated"])
    os.environ["no_proxy"] = "*"
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        create_network(workspace, SERVICE)
        options = ["--kubeconfig=kubeconfig", "--controllers=statefulset,serviceaccount", "--leader-elect=false", "--secure-port=0"]
        with (
            start_kubernetes(workspace),
            workspace.serve([PROGRAMS / "kube-controller-manager", *options], {}, lambda: bool(get(workspace, "serviceaccounts")["items"])),
            closing(Kubelet(workspace)) as kubelet,
        ):
            check(workspace, kubelet)
    print("ok")


if __name__ == "__main__":
    main()
