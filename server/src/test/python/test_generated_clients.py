"""Clients that are generated from the OpenAPI document, and the defaults that they send."""

import json
import os
import re
import secrets
import shutil
import subprocess
import sys
import urllib.error
import urllib.parse
import urllib.request

import conda_forge
import pytest

VECTORS = {"v": {"dimension": 2, "metric": "cosine"}}
COLLECTION = "/v1/collections/{name}"
NEAR = {"vector": [1, 2], "field": "v"}
BRANCHES = [NEAR, {"match": "whale"}, {"sparse": {"indices": [1], "values": [1]}, "field": "s"}]
EMBEDDED = {"v": {"dimension": 384, "metric": "cosine", "source": "body"}}
# The letter X in a name stands for the run, with defaults or without.
WRITES = [
    ("/v1/collections", {
        "name": "X", "vectors": VECTORS, "sparse": {"s": {}}, "text": {"body": {}},
        "attributes": {"body": "string", "n": "int32"}}),
    ("/v1/collections", {
        "name": "X-keyed", "primaryKey": ["t", "u"], "attributes": {"t": "string", "u": "string"},
        "vectors": {"v": {**VECTORS["v"], "index": "ivf", "elementType": "float16"}}}),
    ("/v1/collections", {
        "name": "X-embedded", "vectors": EMBEDDED, "attributes": {"body": "string"}}),
    (f"{COLLECTION}/records/write", {"changes": [
        {"upsert": {"id": 1, "vectors": {"v": [1, 0]}, "attributes": {"body": "whale"}}},
        {"merge": {"id": 2, "vectors": {"v": [1, 1]}, "attributes": {"n": 2}}},
        {"patch": {"id": 2, "attributes": {"body": "a whale"}}},
        {"delete": 3}]}),
    (f"{COLLECTION}/snapshots", {"name": "first"}),
    ("/v1/restore", {"snapshot": "X@first", "collection": "X-clone"}),
    ("/v1/backups", {"snapshot": "X@first"}),
    ("/v1/backups/{backup}/restore", {"collection": "X-restored"}),
    ("/v1/keys", {"name": "X", "role": "read"}),
    ("/v1/keys/{key}/rotate", {}),
]  # fmt: skip
READS = [
    (f"{COLLECTION}/search", {**NEAR, "k": 2}),
    (f"{COLLECTION}/search", {"match": "whale", "k": 2, "groupBy": "n"}),
    (f"{COLLECTION}/search", {"recommend": {"positive": [1]}, "field": "v", "k": 2}),
    (f"{COLLECTION}/search/fused", {"branches": BRANCHES, "k": 2}),
    (f"{COLLECTION}/search/fused", {"branches": BRANCHES, "k": 2, "fusion": "weighted"}),
    (f"{COLLECTION}/scan", {"orderBy": [{"field": "n"}], "fields": "all"}),
    (f"{COLLECTION}/facets", {"fields": ["n"]}),
]
# These need a second cluster or another model. No key of theirs depends on another.
NOT_SENT = {"FederationMember", "ModelChangeRequest", "Rerank"}


class Description:
    """Adds every default of an OpenAPI document to requests, as the strictest generators do."""

    def __init__(self, document):
        self.paths = document["paths"]
        self.schemas = document["components"]["schemas"]
        self.used = set()

    def request(self, route, body):
        operation = self.paths[route]["post"]
        query = {
            each["name"]: json.dumps(each["schema"]["default"]).strip('"')
            for each in operation.get("parameters", ())
            if "default" in each.get("schema", {})
        }
        schema = operation["requestBody"]["content"]["application/json"]["schema"]
        return f"{route}?{urllib.parse.urlencode(query)}", self._filled(schema, body)

    def _filled(self, schema, value):
        if "$ref" in schema:
            name = schema["$ref"].rpartition("/")[2]
            self.used.add(name)
            return self._filled(self.schemas[name], value)
        if isinstance(value, list):
            return [self._filled(schema.get("items", {}), each) for each in value]
        if not isinstance(value, dict):
            return value
        known = schema.get("properties", {})
        others = schema.get("additionalProperties")
        others = others if isinstance(others, dict) else {}
        given = {key: self._filled(known.get(key, others), each) for key, each in value.items()}
        return defaults(schema) | given


def defaults(schema):
    keys = schema.get("properties", {}).items()
    return {key: each["default"] for key, each in keys if "default" in each}


def send(node, key, run, route, body):
    path = route.format(name=run, backup=f"{run}@first", key=run)
    data = json.dumps(body).replace("X", run).encode()
    request = urllib.request.Request(node.rest + path, data, {"Authorization": f"Bearer {key}"})
    try:
        with urllib.request.urlopen(request) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        pytest.fail(f"{path} {body}: {error.read().decode()}")


def read_document(node):
    with urllib.request.urlopen(f"{node.rest}/openapi.json") as response:
        return json.load(response)


def test_a_key_with_its_default_is_the_same_as_no_key(start_node, tmp_path):
    key = secrets.token_hex(16)
    (tmp_path / "key").write_text(key)
    (tmp_path / "backups").mkdir()
    settings = [f"access.admin-key-file={tmp_path}/key", f"backups.directory={tmp_path}/backups"]
    with start_node(*settings) as node:
        description = Description(read_document(node))
        for call in WRITES:
            send(node, key, "plain", *call)
            send(node, key, "filled", *description.request(*call))
        for call in READS:
            plain = send(node, key, "plain", *call)
            filled = send(node, key, "filled", *description.request(*call))
            assert hits(filled) == hits(plain), call
    having = {name for name, schema in description.schemas.items() if defaults(schema)}
    assert having - description.used == NOT_SENT


def hits(answer):
    """Without the report of the shards, which a request with read options gets."""
    if "results" in answer:
        return [hits(each) for each in answer["results"]]
    return {key: value for key, value in answer.items() if key != "read"}


def test_every_object_says_which_keys_it_has(node):
    """TypeScript takes any other for one that must be empty."""
    untyped = []

    def check(schema):
        typed = {"properties", "additionalProperties"}
        if schema.get("type") == "object" and not typed & schema.keys():
            untyped.append(schema)
        return schema

    json.loads(json.dumps(read_document(node)), object_hook=check)
    assert untyped == []


def example(docs, heading, node):
    """The commands and the program of a section of the manual, for a node."""
    page = (docs / "reference/generated-clients.md").read_text(encoding="utf-8")
    section = page.split(f"## {heading}\n")[1].replace("http://localhost:8740", node.rest)
    return re.findall(r"^```\w+\n(.*?)^```$", section, re.MULTILINE | re.DOTALL)[:2]


def run(commands, folder, programs):
    environment = os.environ | {"PATH": f"{programs}{os.pathsep}{os.environ['PATH']}"}
    return subprocess.run(
        ["bash", "-ec", commands],
        cwd=folder,
        env=environment,
        stdout=subprocess.PIPE,
        text=True,
        check=True,
    ).stdout


@pytest.mark.slow  # It installs the generator.
def test_the_typescript_example_compiles_and_runs(docs, start_node, tmp_path):
    npm = shutil.which("npm") or conda_forge.program("npm", "nodejs=26.10.0")
    with start_node() as node:
        commands, program = example(docs, "TypeScript", node)
        (tmp_path / "package.json").write_text('{"type": "module"}')
        (tmp_path / "main.ts").write_text(program)
        commands += "npx tsc --strict --skipLibCheck --module nodenext --target es2022 main.ts >&2"
        output = run(f"{commands}\nnode main.js", tmp_path, os.path.dirname(npm))
    assert output.splitlines()[-1] == "Emma"


@pytest.mark.slow  # It installs the generator.
def test_the_python_example_runs(docs, start_node, tmp_path):
    subprocess.run([sys.executable, "-m", "venv", tmp_path / "venv"], check=True)
    with start_node() as node:
        commands, program = example(docs, "Python", node)
        (tmp_path / "main.py").write_text(program)
        output = run(f"{commands}python main.py", tmp_path, tmp_path / "venv/bin")
    assert output.splitlines()[-1] == "Emma"
