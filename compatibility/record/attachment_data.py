"""A node that has attached an index directory in S3, whose objects become the files of `bucket`."""

import shutil
from pathlib import Path

from node_data import describe
from pyarrow.fs import copy_files
from release import Release
from table_data import object_store

LOCATION = "bucket/p/lists"


def write(release: Release, folder: Path) -> None:
    """Attaches the directory that `spark_data` has written beside the folder."""
    directory = shutil.copytree(folder.parent / "spark" / "lists", folder / "bucket" / "lists")
    (folder / "backups").mkdir()
    with object_store(folder.parent / "attached-store", "lake") as (store, settings):
        store.client.create_dir("bucket")
        copy_files(str(directory), LOCATION, destination_filesystem=store.client)
        # MinIO rejects requests from the future.
        with release.node(
            folder / "data", "lake.locations=s3://bucket/p", *settings, clock_ahead=False
        ) as node:
            node.request("/v1/attachments", {"name": "lists", "location": f"s3://{LOCATION}"})
            path = "/v1/collections/lists"
            requests: list[tuple[str, object]] = [
                (f"{path}/count", {}),
                (f"{path}/search", {"vector": [7.25, 1], "k": 2, "ef": 200}),
                (f"{path}/search", {"match": "7", "k": 1}),
            ]
            describe(node, folder, {}, requests)
