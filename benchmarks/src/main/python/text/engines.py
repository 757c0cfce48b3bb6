"""Vicinal, Lucene and tantivy behind the same two steps."""

import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import time
from collections.abc import Iterator
from typing import Protocol

import kernels
import tantivy
from ann.errors import Refused

from cluster import processes

K = 10
HEAP_MIB = 512
JAVA_OPTIONS = [
    f"-Xmx{HEAP_MIB}m",
    "-XX:+UseSerialGC",
    "--add-opens=java.base/java.nio=ALL-UNNAMED",
    "--add-modules=jdk.incubator.vector",
]
WRITER_BYTES = 64 << 20
# Lucene's, which tantivy's English stemmer lacks.
STOP_WORDS = (
    "a an and are as at be but by for if in into is it no not of on or such that the their then"
    " there these they this to was will with"
)

Found = list[list[int]]


class Engine(Protocol):
    def load(self, texts: pathlib.Path) -> float:
        """Returns the CPU seconds of its process."""

    def search(self, operator: str, queries: pathlib.Path) -> tuple[float, Found]:
        """Returns the CPU seconds of its thread, and the best lines of each query."""


def index_bytes(folder: pathlib.Path) -> int:
    """Of terms, postings, positions and norms, in the files of any of the three."""
    kinds = ".terms .positions .tim .tip .tmd .doc .pos .nvd .nvm .term .idx .fieldnorm"
    files = (each for each in folder.rglob("*") if each.suffix in kinds.split())
    return sum(each.stat().st_size for each in files if each.name != "keys.idx")


class _Java:
    def __init__(self, process: subprocess.Popen[str]) -> None:
        self._process = process

    def _ask(self, command: str, file: pathlib.Path) -> str:
        print(command, file, file=self._process.stdin, flush=True)
        answer = self._process.stdout.readline() if self._process.stdout else ""
        if not answer:
            raise Refused(f"Java ended during '{command}'; what it says is above")
        return answer

    def load(self, texts: pathlib.Path) -> float:
        self._ask("load", texts)
        return float(processes.cpu_seconds(self._process))

    def search(self, operator: str, queries: pathlib.Path) -> tuple[float, Found]:
        nanos, found = json.loads(self._ask(operator, queries))
        return nanos / 1e9, found


@contextlib.contextmanager
def java(name: str, folder: pathlib.Path) -> Iterator[Engine]:
    """A new index of "lucene", or of Vicinal with the analyzer of that name."""
    shutil.rmtree(folder, ignore_errors=True)
    program = ["-cp", kernels.classpath(), "io.vicinal.benchmarks.text.TextMeasurement"]
    command = [os.environ["BENCH_JAVA"], *JAVA_OPTIONS, *program, name, str(folder)]
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        yield _Java(process)


class Tantivy:
    def __init__(self, folder: pathlib.Path) -> None:
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        fields = tantivy.SchemaBuilder()
        fields.add_unsigned_field("id", fast=True)
        fields.add_text_field("body", stored=True, tokenizer_name="english")
        self._schema = fields.build()
        self._index = tantivy.Index(self._schema, str(folder))
        self._analyzer = (
            tantivy.TextAnalyzerBuilder(tantivy.Tokenizer.simple())
            .filter(tantivy.Filter.lowercase())
            .filter(tantivy.Filter.custom_stopword(STOP_WORDS.split()))
            .filter(tantivy.Filter.stemmer("english"))
            .build()
        )
        self._index.register_tokenizer("english", self._analyzer)

    def load(self, texts: pathlib.Path) -> float:
        began = time.process_time()
        writer = self._index.writer(WRITER_BYTES, 1)
        with texts.open(encoding="utf-8") as lines:
            for number, line in enumerate(lines):
                document = tantivy.Document(body=line)
                document.add_unsigned("id", number)
                writer.add_document(document)
        writer.commit()
        writer.wait_merging_threads()
        self._index.reload()
        return time.process_time() - began

    def _query(self, operator: str, text: str) -> tantivy.Query:
        if operator == "phrase":
            return self._index.parse_query(f'"{text}"', ["body"])
        occur = tantivy.Occur.Should if operator == "any" else tantivy.Occur.Must
        terms = self._analyzer.analyze(text)
        return tantivy.Query.boolean_query(
            [(occur, tantivy.Query.term_query(self._schema, "body", term)) for term in terms]
        )

    def search(self, operator: str, queries: pathlib.Path) -> tuple[float, Found]:
        """Its time leaves out the making of queries and the reading of ids, which Python does."""
        searcher = self._index.searcher()
        made = [self._query(operator, text) for text in queries.read_text("utf-8").splitlines()]
        began = time.thread_time()
        results = [searcher.search(query, K, count=False) for query in made]
        seconds = time.thread_time() - began
        return seconds, [[address.doc for _, address in result.hits] for result in results]
