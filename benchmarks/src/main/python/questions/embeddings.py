"""Embeds the texts of the benchmark with one model, and keeps the vectors in files."""

import json
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from typing import Any

import numpy
from ann import environment, texmex, wordnet
from ann.commandline import say
from ann.errors import Refused

ENCODE = pathlib.Path(__file__).with_name("encode.py")


class Embeddings:
    """Uses a model of Sentence Transformers, or else the model of the data set wordnet."""

    def __init__(self, model: str | None) -> None:
        self._model = model
        self.folder = wordnet.FOLDER / model.replace("/", "--") if model else wordnet.FOLDER

    def of_definitions(self, texts: Sequence[str], start: int, end: int) -> Any:
        if self._model is None:
            wordnet.make()
            return texmex.read(wordnet.VECTORS)[start:end]
        return self.of(f"definitions-{start}-{end}", texts[start:end])

    def of(self, name: str, texts: Sequence[str]) -> Any:
        """Vectors of length 1."""
        file = self.folder / f"{name}.fvecs"
        if not file.exists():
            say(f"embedding {len(texts):,} texts, once")
            self.folder.mkdir(exist_ok=True)
            texmex.write(file, self._embed(list(texts)))
        return texmex.read(file)

    def _embed(self, texts: list[str]) -> Any:
        if self._model is None:
            return wordnet.embed(texts)
        environment.install("sentence-transformers")
        with tempfile.NamedTemporaryFile(suffix=".npy") as file:
            command = [sys.executable, "-I", str(ENCODE), self._model, file.name]
            if subprocess.run(command, input=json.dumps(texts).encode(), check=False).returncode:
                raise Refused(f"cannot embed with the model '{self._model}'; the cause is above")
            return numpy.load(file.name)
