"""Embeds the texts of the benchmark with one model, and keeps the vectors in files."""

from collections.abc import Sequence
from typing import Any

from ann import environment, texmex, wordnet
from ann.commandline import say


class Embeddings:
    """Uses a model of Sentence Transformers, or else the model of the data set wordnet."""

    def __init__(self, model: str | None) -> None:
        self._model = model
        self.folder = wordnet.FOLDER / model.replace("/", "--") if model else wordnet.FOLDER

    def of_definitions(self, texts: Sequence[str], start: int, end: int) -> Any:
        if self._model is None:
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
        from sentence_transformers import SentenceTransformer

        return SentenceTransformer(self._model).encode(texts, normalize_embeddings=True)
