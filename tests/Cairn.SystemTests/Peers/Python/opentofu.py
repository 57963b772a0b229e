"""OpenTofu keeps its state below one prefix with a lock file, and applies buckets with their settings.

The next plan is empty, and "destroy" removes the buckets.
"""

import tempfile
from pathlib import Path

from servers import PROGRAMS, ROOT_PASSWORD, ROOT_USER, Workspace, connect


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        workspace = Workspace(Path(folder))
        with workspace.start_cairn("--aws-labels", "on") as url:
            root = connect(url)
            root.create_bucket(Bucket="states")
            listing = {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::states"}
            objects = {"Effect": "Allow", "Action": ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"]}
            below = {"Condition": {"StringLike": {"s3:prefix": "team/*"}}}
            workspace.add_user(url, "team", [listing | below, objects | {"Resource": "arn:aws:s3:::states/team/*"}])

            (workspace.folder / "main.tf").write_text(Path(__file__).with_name("opentofu.tf").read_text().replace("ENDPOINT", url))
            workspace.environment |= {
                "AWS_ACCESS_KEY_ID": ROOT_USER,
                "AWS_SECRET_ACCESS_KEY": ROOT_PASSWORD,
                "AWS_EC2_METADATA_DISABLED": "true",
                "CHECKPOINT_DISABLE": "1",
                "TF_INPUT": "0",
                "TF_CLI_ARGS": "-no-color",
            }
            tofu = PROGRAMS / "tofu"
            user = ["-backend-config=access_key=team", f"-backend-config=secret_key={ROOT_PASSWORD}"]
            workspace.run([tofu, "init", f"-plugin-dir={PROGRAMS.parent}/plugins", *user])
            workspace.run([tofu, "apply", "-auto-approve"])
            workspace.run([tofu, "plan", "-detailed-exitcode"])

            assert root.get_bucket_tagging(Bucket="records")["TagSet"] == [{"Key": "team", "Value": "storage"}]
            assert [state["Key"] for state in root.list_objects_v2(Bucket="states")["Contents"]] == ["team/main.tfstate"]
            assert root.head_object(Bucket="archive", Key="readme")["StorageClass"] == "STANDARD_IA"

            workspace.run([tofu, "destroy", "-auto-approve"])
            assert [bucket["Name"] for bucket in root.list_buckets()["Buckets"]] == ["states"]
    print("ok")


if __name__ == "__main__":
    main()
