"""After the same requests, Cairn has the samples of a real MinIO that dashboards and alerts rely on, with MinIO's labels."""

import re
import tempfile
from pathlib import Path

from servers import Workspace, connect, fetch, wait_until

FAMILIES = ("minio_cluster_health_erasure_set_", "minio_node_process_", "minio_s3_requests_total", "minio_s3_requests_ttfb_seconds_")

type Sample = tuple[str, frozenset[tuple[str, str]]]


def send_requests(url: str) -> None:
    client = connect(url)
    client.create_bucket(Bucket="photos")
    upload = {"Bucket": "photos", "Key": "a", "UploadId": client.create_multipart_upload(Bucket="photos", Key="a")["UploadId"]}
    part = client.upload_part(**upload, PartNumber=1, Body=b"text")
    client.list_parts(**upload)
    client.complete_multipart_upload(**upload, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]})
    client.get_object(Bucket="photos", Key="a")["Body"].read()
    client.list_objects(Bucket="photos")
    client.delete_object(Bucket="photos", Key="a")


def scrape(url: str) -> set[Sample]:
    text = fetch(f"{url}/minio/v2/metrics/cluster").decode()
    return {
        (name, frozenset(pair for pair in re.findall(r'(\w+)="([^"]*)"', labels) if pair[0] != "server"))
        for name, labels in re.findall(r"^(\w+)(\{.*\})? ", text, re.MULTILINE)
        if name.startswith(FAMILIES)
    }


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        workspace.environment["MINIO_PROMETHEUS_AUTH_TYPE"] = "public"
        with workspace.start_minio() as old, workspace.start_cairn() as new:
            send_requests(old)
            send_requests(new)
            assert wait_until(lambda: any(("api", "deleteobject") in labels for _, labels in scrape(old)), 60)
            expected = scrape(old)

            def find_missing() -> list[Sample]:
                found = scrape(new)
                return [(name, labels) for name, labels in expected if not any(name == own and labels <= more for own, more in found)]

            assert wait_until(lambda: not find_missing(), 20), f"Cairn lacks {find_missing()}"
            assert "disk_usage_percent{" in fetch(f"{new}/cairn/metrics").decode()
    print("ok")


if __name__ == "__main__":
    main()
