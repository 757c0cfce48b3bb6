"""The image that bin/image builds, and the files that run it, without a container engine."""

import filecmp
import json
import shutil
import ssl
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

import compose_kafka
import conda_forge
import pytest
from container import Container, Image
from vicinal_release import archive

# They link a Java runtime, and need user namespaces; test_definitions.py has the quick tests.
pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("dpkg-query"), reason="needs Debian or Ubuntu"),
]

ROOT = Path(__file__).resolve().parents[4]


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    folder = tmp_path_factory.mktemp("image")
    archive.write(ROOT, ["LICENSE"], 0, folder / "vicinal-test.tar.gz", compression=0)
    yield build(folder / "image.tar")
    shutil.rmtree(folder)


def build(file: Path) -> Path:
    programs = file.with_name("vicinal-test.tar.gz")
    subprocess.run([ROOT / "bin/image", programs, "--output", file], check=True)
    return file


@pytest.fixture(scope="module")
def image(built: Path) -> Image:
    return Image.unpack(built, built.with_name("root"))


@pytest.fixture
def secrets(tmp_path: Path) -> Path:
    script = shutil.copy(ROOT / "deploy/compose/create-secrets", tmp_path)
    subprocess.run([script], check=True)
    return tmp_path / "secrets"


def call(secrets: Path, port: str, path: str, document: object = None) -> Any:
    key = (secrets / "admin-key").read_text().strip()
    body = None if document is None else json.dumps(document).encode()
    request = Request(
        f"https://127.0.0.1:{port}/v1/{path}", body, {"Authorization": f"Bearer {key}"}
    )
    with urlopen(
        request, context=ssl.create_default_context(cafile=secrets / "node.pem")
    ) as answer:
        return json.load(answer)


def test_any_user_reads_it_and_none_gains_rights(image: Image) -> None:
    files = [entry for entry in image.entries if not entry.issym()]

    assert [entry.name for entry in files if entry.mode & 0o6026 != 0o004] == ["tmp"]
    assert (image.root / "var/lib/dpkg/status.d/libc6").is_file()


def test_java_takes_half_the_memory_and_g1_even_on_one_cpu(image: Image) -> None:
    flags = [
        "-XX:MaxRAM=1g",
        "-XX:ActiveProcessorCount=1",
        "-XX:+PrintCommandLineFlags",
        "--version",
    ]
    chosen = subprocess.check_output([image.root / "opt/java/bin/java", *flags], text=True)

    assert {f"-XX:MaxHeapSize={512 << 20}", "-XX:+UseG1GC"} <= set(chosen.split())


def test_a_node_serves_tls_embeds_and_compresses(
    image: Image, secrets: Path, tmp_path: Path
) -> None:
    shutil.copy(ROOT / "deploy/config/single.yaml", secrets)
    container = Container(image, tmp_path / "volume", {"/etc/vicinal": secrets})
    container.run("mkdir", "backups")
    with container.node("--config=/etc/vicinal/single.yaml", "--set=backups.directory=backups") as (
        port,
        _,
    ):
        call(
            secrets,
            port,
            "collections",
            {
                "name": "docs",
                "vectors": {"v": {"dimension": 384, "metric": "cosine"}},
                "properties": {"embedding.v.model": "all-MiniLM-L6-v2"},
            },
        )
        embedded = call(secrets, port, "collections/docs/embed", {"texts": ["a truck", "a kitten"]})
        records = [{"id": n, "vectors": {"v": v}} for n, v in enumerate(embedded["vectors"])]
        call(secrets, port, "collections/docs/records", {"records": records})
        call(secrets, port, "collections/docs/snapshots", {"name": "first"})
        call(secrets, port, "backups", {"snapshot": "docs@first"})
        call(secrets, port, "backups/docs@first/restore", {"collection": "copy"})
        found = call(secrets, port, "collections/copy/search", {"text": "a cat", "k": 2})

    assert [neighbor["id"] for neighbor in found["results"][0]["neighbors"]] == [1, 0]
    assert list(container.volume.glob("backups/**/*.zst"))


def test_the_tools_write_and_read_parquet_over_tls(
    image: Image, secrets: Path, tmp_path: Path
) -> None:
    shutil.copy(ROOT / "deploy/config/single.yaml", secrets)
    (secrets / "grün.jsonl").write_text('{"id": 1, "v": [1.5, 2.5]}\n{"id": 2, "v": [0.5, 1.0]}\n')
    key = {"VICINAL_API_KEY": (secrets / "admin-key").read_text().strip()}
    container = Container(image, tmp_path / "volume", {"/etc/vicinal": secrets}, key)
    with container.node("--config=/etc/vicinal/single.yaml") as (port, _):
        node = f"--node=https://localhost:{port}?authorities=/etc/vicinal/node.pem"
        container.run("vicinal", "import", "/etc/vicinal/grün.jsonl", "--as=docs", node)
        container.run("vicinal", "snapshot", "export", "docs", "docs.parquet", node)
        container.run("vicinal", "import", "docs.parquet", "--as=copy", node)

        assert call(secrets, port, "collections/copy/count", {})["count"] == 2


def test_java_has_the_dictionary_of_the_analyzer_thai(image: Image) -> None:
    command = [image.root / "opt/java/bin/java", "-XshowSettings:locale", "--version"]
    settings = subprocess.check_output(command, stderr=subprocess.STDOUT, text=True)

    assert "th_TH" in settings


def test_java_trusts_the_public_authorities(image: Image, tmp_path: Path) -> None:
    keytool = ["keytool", "-list", "-v", "-cacerts", "-storepass", "changeit"]

    assert "CN=Amazon Root CA 1" in Container(image, tmp_path).run(*keytool)


def test_two_builds_are_equal(built: Path) -> None:
    assert filecmp.cmp(built, build(built.with_name("again.tar")), shallow=False)


def compose_services() -> dict[str, Any]:
    compose = conda_forge.program("docker-compose", "docker-compose=5.5.1")
    command = [compose, "--file", ROOT / "deploy/compose/compose.yaml", "config", "--format=json"]
    return json.loads(subprocess.check_output(command))["services"]


def test_the_services_of_the_compose_file_embed_a_topic(
    image: Image, secrets: Path, tmp_path: Path
) -> None:
    services = compose_services()
    mounts = {"/run/secrets": secrets}
    node = Container(image, tmp_path / "node", mounts, services["vicinal"]["environment"])
    with (
        compose_kafka.broker(services["kafka"]["environment"], tmp_path) as kafka,
        node.node() as (rest, flight),
    ):
        node.run(
            *(
                word.replace("8741", flight)
                for word in services["vicinal"]["healthcheck"]["test"][1:]
            )
        )
        compose_kafka.publish(kafka, '{"id": "tides", "body": "The moon pulls."}', tmp_path)
        [script] = services["ingest"]["command"]
        for name, port in {
            "kafka:19092": kafka,
            "vicinal:8740": rest,
            "vicinal:8741": flight,
        }.items():
            script = script.replace(name, f"localhost:{port}")
        script = script.replace("$$", "$").strip() + " --until-end"
        for _start in range(2):
            Container(image, tmp_path / "ingest", mounts).run(
                *services["ingest"]["entrypoint"], script
            )
        found = call(secrets, rest, "collections/articles/search", {"text": "sea", "k": 3})

    assert [neighbor["id"] for neighbor in found["results"][0]["neighbors"]] == ["tides"]
    assert Path(*services["vicinal"]["build"].values()).is_file()
