"""Helm installs and upgrades the chart at a real API server of Kubernetes. helm_pods.py also runs the pods."""

import json
import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from servers import Workspace, find_port, is_listening, wait_until

PROGRAMS = Path(os.environ["KUBERNETES_HOME"]) / "bin"
REPOSITORY = Path(__file__).resolve().parents[4]
CHART = REPOSITORY / "deploy/helm/cairn"
TOKEN = "peer-token"


def helm(workspace: Workspace, *arguments: str | Path, exit_codes: tuple[int, ...] = (0,)) -> str:
    return workspace.run([PROGRAMS / "helm", *arguments], exit_codes)


def kubectl(workspace: Workspace, *arguments: str) -> str:
    return workspace.run([PROGRAMS / "kubectl", *arguments])


@contextmanager
def start_kubernetes(workspace: Workspace) -> Iterator[None]:
    store, port = find_port(), find_port()
    store_url = f"http://127.0.0.1:{store}"
    etcd: list[str | Path] = [PROGRAMS / "etcd", f"--listen-client-urls={store_url}", f"--advertise-client-urls={store_url}"]
    etcd.append(f"--listen-peer-urls=http://127.0.0.1:{find_port()}")
    (workspace.folder / "tokens.csv").write_text(f"{TOKEN},admin,1,system:masters\n")
    workspace.run(["openssl", "genrsa", "-out", "accounts.key", "2048"])
    options = {
        "etcd-servers": store_url,
        "bind-address": "127.0.0.1",
        "advertise-address": "127.0.0.1",
        "endpoint-reconciler-type": "none",
        "secure-port": str(port),
        "cert-dir": "certificates",
        "token-auth-file": "tokens.csv",
        "service-cluster-ip-range": "10.0.0.0/24",
        "service-account-issuer": "https://kubernetes.test",
        "service-account-key-file": "accounts.key",
        "service-account-signing-key-file": "accounts.key",
    }
    server: list[str | Path] = [PROGRAMS / "kube-apiserver", *(f"--{name}={value}" for name, value in options.items())]
    workspace.environment["KUBECONFIG"] = str(workspace.folder / "kubeconfig")
    kubectl(workspace, "config", "set-cluster", "test", f"--server=https://127.0.0.1:{port}", "--insecure-skip-tls-verify")
    kubectl(workspace, "config", "set-credentials", "test", f"--token={TOKEN}")
    kubectl(workspace, "config", "set-context", "test", "--cluster=test", "--user=test")
    kubectl(workspace, "config", "use-context", "test")

    def is_ready() -> bool:
        return "Error" not in helm(workspace, "install", "probe", CHART, "--dry-run=server", exit_codes=(0, 1))

    with workspace.serve(etcd, {}, lambda: is_listening(store)), workspace.serve(server, {}, is_ready):
        yield


def check(workspace: Workspace) -> None:
    (workspace.folder / "values.json").write_text(json.dumps({"environment": {"CAIRN_SCRUB_SECONDS": 2_000_000}}))
    helm(workspace, "install", "cairn", CHART, "--values", "values.json")
    helm(workspace, "upgrade", "cairn", CHART, "--reuse-values", "--set", "nodes=8")

    refusal = helm(workspace, "upgrade", "cairn", CHART, "--set", "image=cairn:next", exit_codes=(1,))
    assert "would delete pods that hold data" in refusal, refusal
    helm(workspace, "upgrade", "cairn", CHART, "--reuse-values", "--set", "image=cairn:next,zoneLabel=example.com/zone")
    manifest = helm(workspace, "get", "manifest", "cairn")
    for expected in ["replicas: 8", "image: cairn:next", 'value: "2000000"', "cpu: 250m"]:
        assert expected in manifest, f"{expected} is missing in:\n{manifest}"

    helm(workspace, "upgrade", "cairn", CHART, "--reuse-values", "--set", "nodes=4,drainedNodes=true")
    assert "replicas: 4" in helm(workspace, "get", "manifest", "cairn")


def check_rendered(workspace: Workspace) -> None:
    """Argo CD and Kustomize render the chart without access to the cluster, and apply the result."""

    def apply(values: str, *options: str) -> str:
        (workspace.folder / "rendered.yaml").write_text(helm(workspace, "template", "gitops", CHART, "--set", values))
        return workspace.run([PROGRAMS / "kubectl", "apply", "--server-side", "-f", "rendered.yaml", *options], (0, 1))

    def count_nodes() -> str:
        return kubectl(workspace, "get", "statefulset/gitops", "--output=jsonpath={.spec.replicas}")

    apply("nodes=8")
    # The API server loads new policies once a second.
    assert wait_until(lambda: "would delete pods that hold data" in apply("nodes=4", "--dry-run=server"), 60)
    apply("nodes=4")
    assert count_nodes() == "8"
    apply("nodes=4,drainedNodes=true")
    assert count_nodes() == "4"


def check_pod_values(workspace: Workspace) -> None:
    fields = {
        "imagePullSecrets": [{"name": "registry"}],
        "nodeSelector": {"disk": "ssd"},
        "tolerations": [{"key": "storage", "operator": "Exists"}],
        "priorityClassName": "storage",
        "topologySpreadConstraints": [{"topologyKey": "rack", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}],
    }
    required = "requiredDuringSchedulingIgnoredDuringExecution"
    values = {
        **fields,
        "enabled": True,
        "podLabels": {"team": "a"},
        "podAnnotations": {"note": "b"},
        "podSecurityContext": {"runAsUser": None, "runAsGroup": None, "fsGroup": None},
        "securityContext": {"readOnlyRootFilesystem": False},
        "affinity": {"podAntiAffinity": {required: [{"topologyKey": "rack"}]}},
        "extraEnv": [{"name": "TZ", "value": "UTC"}],
    }
    (workspace.folder / "pods.json").write_text(json.dumps(values))
    for chart, kind, terms in [("cairn", "statefulset", 2), ("cairn-operator", "deployment", 1)]:
        helm(workspace, "install", kind, CHART.parent / chart, "--values", "pods.json")
        pod = json.loads(kubectl(workspace, "get", kind, kind, "--output=json"))["spec"]["template"]
        spec, container = pod["spec"], pod["spec"]["containers"][0]
        assert {name: spec[name] for name in fields} == fields, pod
        assert pod["metadata"]["labels"]["team"] == "a" and pod["metadata"]["annotations"]["note"] == "b", pod
        assert "10001" not in json.dumps(pod) and spec["securityContext"]["runAsNonRoot"], pod
        assert not container["securityContext"]["readOnlyRootFilesystem"] and container["env"][-1]["name"] == "TZ", pod
        assert len(spec["affinity"]["podAntiAffinity"][required]) == terms, pod


def check_values(workspace: Workspace) -> None:
    for values, expected in {
        "zoneLabel=topology.kubernetes.io/zone": "fieldPath: metadata.labels['topology.kubernetes.io/zone']",
        "stateSize=20Gi": "storage: 20Gi",
        "storageClass=disks,stateStorageClass=small": "storageClassName: small",
        "tls.secret=tls": 'value: "https://cairn.default.svc:9000"',
        "ingress.host=s3.test": 'value: "http://s3.test"',
        "ingress.host=s3.test,ingress.tlsSecret=tls": 'value: "https://s3.test"',
        "ingress.host=s3.test,environment.CAIRN_SERVER_URL=https://other.test": 'value: "https://other.test"',
        "ingress.consoleHost=console.test,tls.secret=tls": "backend-protocol: HTTPS",
        "serviceMonitor.enabled=true,environment.CAIRN_METRICS_ACCESS=public": "kind: ServiceMonitor",
    }.items():
        assert expected in helm(workspace, "template", "cairn", CHART, "--set", values), values

    for values, expected in {
        "buckets={My_Photos}": "/buckets/0",
        "init.bucket.logs.quota=1GiB": "'bucket' not allowed",
        "init.keys.app.secret=visible-to-all": "/init/keys/app/secret",
        "ingress.host=https://s3.test": "/ingress/host",
        "ingress.host=s3.test,ingress.consoleHost=s3.test": "must differ",
        "zoneLabel=zone,environment.CAIRN_ZONE=a": "Remove environment.CAIRN_ZONE",
        "serviceMonitor.enabled=true": "Set serviceMonitor.tokenSecret",
        "tls.secret=tls,environment.CAIRN_CERTS_DIR=/certs": "Remove environment.CAIRN_CERTS_DIR",
    }.items():
        refusal = helm(workspace, "template", "cairn", CHART, "--set", values, exit_codes=(1,))
        assert expected in refusal, refusal


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        check_values(workspace)
        with start_kubernetes(workspace):
            check(workspace)
            check_rendered(workspace)
            check_pod_values(workspace)
    print("ok")


if __name__ == "__main__":
    main()
