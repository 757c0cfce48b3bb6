"""A node with the manual's configurations uses emulators of Azure's and Google's stores."""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import urllib.request
from pathlib import Path

import numpy as np
import pytest
import store_emulators
import vicinal
import yaml
from pyarrow import fs
from s3_store import free_ports, wait

TARGET = Path(__file__).resolve().parents[3] / "target"
# The rows take more than one part of an upload.
ROWS, DIMENSION = 6_000, 256


class Cloud:
    """An emulator, as Arrow's own clients see it."""

    def __init__(self, name, port, folder, page):
        self.name = name
        title = {"azure": "Azure", "gcs": "Google"}[name]
        example = re.search(rf"```yaml\n# node.yaml, for {title}\n(.*?)```", page, re.DOTALL)
        options = yaml.safe_load(example[1])
        self.lake = options["lake"]["locations"]
        self.settings = [
            f"backups.{name}.uri={options['backups'][name]['uri']}", f"lake.locations={self.lake}"]
        self.sharing = f"shared.location={options['shared']['location']}"
        address = f"127.0.0.1:{port}"
        if name == "azure":
            line = re.search("DefaultEndpointsProtocol=.*", page)[0]
            line = line.replace("KEY", store_emulators.AZURE_KEY)
            (folder / "keys").write_text(line.replace("127.0.0.1:10000", address))
            self.settings.append(f"azure.credentials-file={folder}/keys")
            self.root = "vicinal"
            self.files = fs.AzureFileSystem(
                store_emulators.NAME, account_key=store_emulators.AZURE_KEY,
                blob_storage_authority=address, blob_storage_scheme="http",
                dfs_storage_authority=address, dfs_storage_scheme="http")
            self.files.create_dir(self.root)
        else:
            self.settings.append(f"gcs.endpoint=http://{address}")
            self.root = store_emulators.NAME
            self.files = fs.GcsFileSystem(anonymous=True, scheme="http", endpoint_override=address)

    def objects(self, prefix):
        below = fs.FileSelector(f"{self.root}/{prefix}", recursive=True, allow_not_found=True)
        return [each for each in self.files.get_file_info(below) if each.is_file]


@pytest.fixture(params=["azure", "gcs"])
def cloud(request, tmp_path, docs):
    (port,) = free_ports(1)
    data = tmp_path / "store"
    data.mkdir()
    command = [sys.executable, store_emulators.__file__, request.param, str(port), data]
    with (tmp_path / "store.log").open("w") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log)

    def listens():
        assert process.poll() is None, (tmp_path / "store.log").read_text()
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    try:
        wait(listens)
        yield Cloud(request.param, port, tmp_path, (docs / "operations/clouds.md").read_text())
    finally:
        process.kill()
        process.wait()


@pytest.fixture(scope="module")
def directory(tmp_path_factory):
    folder = tmp_path_factory.mktemp("lake") / "directory"
    classes = os.pathsep.join(str(TARGET / each) for each in ("test-classes", "*", "lib/*"))
    flags = ["-XX:TieredStopAtLevel=1", "--add-opens=java.base/java.nio=ALL-UNNAMED"]
    main = "io.vicinal.server.lake.TestDirectory"
    subprocess.run(["java", *flags, "-cp", classes, main, folder], check=True)
    return folder


def post(node, path, body):
    request = urllib.request.Request(
        node.rest + path, json.dumps(body).encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request) as response:
        return json.load(response)


def test_a_node_attaches_shares_backs_up_and_restores(cloud, directory, start_node):
    for file in filter(Path.is_file, directory.rglob("*")):
        key = f"{cloud.root}/indexes/my books/{file.relative_to(directory)}"
        with cloud.files.open_output_stream(key, compression=None) as out:
            out.write(file.read_bytes())
    vectors = np.random.default_rng(1).random((ROWS, DIMENSION), dtype=np.float32)
    field = {"vector": vicinal.Vector(DIMENSION, index="ivf")}

    with start_node(*cloud.settings, cloud.sharing) as node, vicinal.connect(node.flight) as db:
        attached = db.attach_collection("lake", f"{cloud.lake}/my books")
        found = attached.search(np.full(16, 0.5, np.float32), k=5, columns=["text"]).to_arrow()
        assert all(row["text"] == f"{row['id']:04d}" * 200 for row in found.to_pylist())
        assert len(found) == 5
        db.drop_collection("lake")

        db.create_collection("books", vectors, vectors=field, shared=True).flush()
        wait(lambda: any(each.base_name == "segment.json" for each in cloud.objects("shared")))
        assert max(each.size for each in cloud.objects("shared")) > vectors.nbytes
        post(node, f"/v1/cluster/backups?store={cloud.name}", {"name": "monday"})
        db.drop_collection("books", purge=True)
        wait(lambda: not cloud.objects("shared/segments"))

    shutil.rmtree(node.data)
    with start_node(*cloud.settings) as node, vicinal.connect(node.flight) as db:
        post(node, "/v1/cluster/backups/monday/restore", {})
        restored = db["books"].scan().to_arrow().sort_by("id")
        assert np.array_equal(np.stack(restored["vector"].to_numpy(zero_copy_only=False)), vectors)
