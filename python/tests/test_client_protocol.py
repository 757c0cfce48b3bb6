"""Clients work with the nodes of later releases, and released clients work with this node."""

import os
import subprocess
import sys

import pytest
import vicinal
from client_node import QUICK_JVM, ROOT

TOURS = ROOT / "compatibility/clients"
SERVER = ROOT / "server/target"
JAVA = [
    "java",
    *QUICK_JVM.split(),
    "--add-opens=java.base/java.nio=ALL-UNNAMED",
    f"-Dlogback.configurationFile={TOURS / 'logback.xml'}",
]
RELEASES = {"0.1.0": "8ff9ca45", "0.2.0": "0521c996", "0.3.0": "32e2272f"}
JAVA_FINDS = (
    "upserted 2, committed 7, deleted 1, snapshot 3, changes 3, shards 2, listed true,"
    " nearest [3, 4], explained true, each 2, fused 1, got 1, scanned 3, records 3"
)
PYTHON_FINDS = (
    "upserted 2, committed 7, deleted 1, snapshot 3, listed True, nearest [3, 4], each 2,"
    " scanned 3, records 3 3"
)


def output(*command, **environment):
    variables = os.environ | environment
    done = subprocess.run(command, env=variables, capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stdout + done.stderr
    return ", ".join(done.stdout.splitlines())


def java_tour(class_path, uri, name, *flags):
    return output(*JAVA, *flags, "-cp", class_path, TOURS / "Tour.java", uri, name)


def python_tour(checkout, uri, name):
    return output(sys.executable, TOURS / "tour.py", uri, name, PYTHONPATH=f"{checkout}/python/src")


def unpack(release, folder, *paths):
    archive = subprocess.check_output(["git", "-C", ROOT, "archive", RELEASES[release], *paths])
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)


@pytest.fixture(scope="module")
def later_node(node):
    libraries = (SERVER / "test-classpath.txt").read_text()
    main = "io.vicinal.server.compatibility.LaterNode"
    command = [*JAVA, "-cp", f"{SERVER}/test-classes:{libraries}", main, node.uri]
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as proxy:
        yield proxy.stdout.readline().strip()


def test_the_java_client_ignores_a_new_key_in_every_response(later_node, name):
    assert java_tour(f"{SERVER}/lib/*", later_node, name) == JAVA_FINDS


def test_the_python_client_ignores_a_new_key_in_every_response(later_node, name):
    assert python_tour(ROOT, later_node, name) == PYTHON_FINDS

    with vicinal.connect(later_node) as database:
        collection = database[name]
        assert "addedLater" in collection.describe()["collection"]["vectors"]["v"]
        collection.add_columns({"title": "string"})
        collection.set_text_index("title", "english")
        collection.patch([{"id": 3, "title": "pumps"}])
        assert collection.search(vicinal.Match("pump")).to_list()[0]["id"] == 3
        assert collection.last_commit("loader").number == 7


def test_every_recorded_release_has_its_commit():
    assert set(RELEASES) == {each.name for each in (ROOT / "compatibility/releases").iterdir()}


@pytest.mark.slow  # It needs the history of the repository.
@pytest.mark.parametrize("release", [each for each in RELEASES if each != "0.1.0"])
def test_a_released_python_client_works(release, node, name, tmp_path):
    unpack(release, tmp_path, "python/src")

    assert python_tour(tmp_path, node.uri, name) == PYTHON_FINDS


@pytest.mark.slow  # It needs the history of the repository, and compiles the client.
@pytest.mark.parametrize("release", RELEASES)
def test_a_released_java_client_works(release, node, name, tmp_path):
    modules = ("api", "arrow", "protocol", "client")
    unpack(release, tmp_path, *(f"{module}/src/main/java" for module in modules))
    libraries = ":".join(
        jar
        for jar in (SERVER / "test-classpath.txt").read_text().split(":")
        if not jar.startswith(str(ROOT))
    )
    sources = tmp_path / "sources.txt"
    sources.write_text("\n".join(map(str, tmp_path.rglob("*.java"))))
    classes = tmp_path / "classes"
    output("javac", "-parameters", "-proc:none", "-cp", libraries, "-d", classes, f"@{sources}")

    # The libraries are today's. Their Netty turns Unsafe off on Java 25, and the clients before
    # 0.3.0 do not turn it on again.
    flags = ["-Dio.netty.noUnsafe=false"] if release in ("0.1.0", "0.2.0") else []
    assert java_tour(f"{classes}:{libraries}", node.uri, name, *flags) == JAVA_FINDS
