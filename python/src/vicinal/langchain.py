"""A LangChain vector store. It needs the extra ``langchain``."""

import uuid
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Literal, TypeAlias, get_args

from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_core.vectorstores import VectorStore

from vicinal import _unicode
from vicinal._address import DEFAULT_URI
from vicinal._compat import Self
from vicinal._database import Database
from vicinal._documents import DocumentStore, Entry, Filter, Layout
from vicinal._inference import Metric
from vicinal.errors import InvalidInputError

__all__ = ["VicinalVectorStore"]

_Mode: TypeAlias = Literal["vector", "keyword", "hybrid"]


class VicinalVectorStore(VectorStore):
    """Documents in a collection, which the first write creates if there is none.

    A ``filter`` is SQL, or a dict over the metadata, such as ``{"year": {"$gte": 2020}}``.
    Searches also take `vicinal.SearchOptions`, such as ``exact`` and ``ef``.
    With a text index, `similarity_search` takes ``mode="keyword"`` or ``mode="hybrid"``.

    Args:
        database: An address, or what `vicinal.connect` returned.
        metric: Of a new collection; by default, cosine.
        text_column: Has the page content. The other attributes are metadata.
        vector_column: Needed if the collection has several.
        analyzer: Gives a new collection a text index, as with ``"english"``.
    """

    def __init__(
        self,
        embedding: Embeddings,
        collection_name: str = "langchain",
        *,
        database: Database | str = DEFAULT_URI,
        metric: Metric | None = None,
        text_column: str = "text",
        vector_column: str | None = None,
        analyzer: str | None = None,
    ) -> None:
        self._embedding = embedding
        layout = Layout(text_column, vector_column, metric, analyzer=analyzer)
        self._store = DocumentStore(database, collection_name, layout)

    @classmethod
    def from_texts(
        cls,
        texts: list[str],
        embedding: Embeddings,
        metadatas: list[dict[str, Any]] | None = None,
        *,
        ids: list[str] | None = None,
        **kwargs: Any,
    ) -> Self:
        store = cls(embedding, **kwargs)
        store.add_texts(texts, metadatas, ids=ids)
        return store

    @property
    def embeddings(self) -> Embeddings:
        return self._embedding

    def add_texts(
        self,
        texts: Iterable[str],
        metadatas: list[dict[str, Any]] | None = None,
        *,
        ids: list[str] | None = None,
        **kwargs: Any,
    ) -> list[str]:
        """Upserts texts. Those without an id get a random one."""
        texts = list(texts)
        for name, given in (("ids", ids), ("metadatas", metadatas)):
            if given and len(given) != len(texts):
                raise InvalidInputError(
                    f"{len(given)} {name} for {len(texts)} texts; expected one for each"
                )
        entries = [
            Entry(
                str(ids[row] if ids and ids[row] is not None else uuid.uuid4()),
                text,
                (metadatas[row] if metadatas else None) or {},
            )
            for row, text in enumerate(texts)
        ]
        for row, entry in enumerate(entries):
            action = f"add document {row}" + (f" (id {entry.id!r})" if ids else "")
            _unicode.require_valid([entry.id, entry.text, entry.metadata], action)
        return self._store.add(entries, self._embedding.embed_documents(texts) if texts else [])

    def delete(self, ids: list[str] | None = None, *, filter: Filter = None, **kwargs: Any) -> bool:
        """Deletes by ids or by a filter. All documents match ``filter="TRUE"``."""
        documents = self._store.open()
        if documents and ids is None and isinstance(filter, Mapping):
            documents.delete_where(lambda each: each.condition(filter), **kwargs)
        elif documents:
            keys = None if ids is None else documents.keys(ids)
            documents.collection.delete(keys, filter=documents.sql(filter), **kwargs)
        return True

    def get_by_ids(self, ids: Sequence[str], /) -> list[Document]:
        documents = self._store.open()
        return [_document(entry) for entry in documents.get(ids)] if documents else []

    def similarity_search(self, query: str, k: int = 4, **kwargs: Any) -> list[Document]:
        return [document for document, _ in self.similarity_search_with_score(query, k, **kwargs)]

    def similarity_search_by_vector(
        self, embedding: list[float], k: int = 4, **kwargs: Any
    ) -> list[Document]:
        found = self.similarity_search_with_score_by_vector(embedding, k, **kwargs)
        return [document for document, _ in found]

    def similarity_search_with_score(
        self, query: str, k: int = 4, *, mode: _Mode = "vector", **kwargs: Any
    ) -> list[tuple[Document, float]]:
        """The score is a distance: smaller is nearer. Keyword and hybrid scores are negated."""
        if mode == "vector":
            vector = self._embedding.embed_query(query)
            return self.similarity_search_with_score_by_vector(vector, k, **kwargs)
        if mode not in get_args(_Mode):
            raise InvalidInputError(f"mode {mode!r}; expected one of {get_args(_Mode)}")
        documents = self._store.open()
        if documents is None:
            return []
        words = documents.match(query, kwargs.pop("operator", "any"))
        where = documents.sql(kwargs.pop("filter", None))
        if mode == "keyword":
            found = documents.search(words, k, where, **kwargs)
            return [(_document(entry), distance) for entry, distance in found]
        fused = documents.search_hybrid(
            words, self._embedding.embed_query(query), k, [where], **kwargs
        )
        return [(_document(entry), -score) for entry, score in fused]

    def similarity_search_with_score_by_vector(
        self, embedding: list[float], k: int = 4, filter: Filter = None, **kwargs: Any
    ) -> list[tuple[Document, float]]:
        """The score is the distance: smaller is nearer."""
        documents = self._store.open()
        found = documents.search(embedding, k, filter, **kwargs) if documents else []
        return [(_document(entry), distance) for entry, distance in found]

    def max_marginal_relevance_search(
        self, query: str, k: int = 4, fetch_k: int = 20, lambda_mult: float = 0.5, **kwargs: Any
    ) -> list[Document]:
        return self.max_marginal_relevance_search_by_vector(
            self._embedding.embed_query(query), k, fetch_k, lambda_mult, **kwargs
        )

    def max_marginal_relevance_search_by_vector(
        self,
        embedding: list[float],
        k: int = 4,
        fetch_k: int = 20,
        lambda_mult: float = 0.5,
        **kwargs: Any,
    ) -> list[Document]:
        return self.similarity_search_by_vector(
            embedding, k, mmr=lambda_mult, mmr_candidates=max(k, fetch_k), **kwargs
        )

    def _similarity_search_with_relevance_scores(self, *args: Any, **kwargs: Any) -> Any:
        _require_vector_mode(kwargs)
        return super()._similarity_search_with_relevance_scores(*args, **kwargs)

    async def _asimilarity_search_with_relevance_scores(self, *args: Any, **kwargs: Any) -> Any:
        _require_vector_mode(kwargs)
        return await super()._asimilarity_search_with_relevance_scores(*args, **kwargs)

    def _select_relevance_score_fn(self) -> Callable[[float], float]:
        documents = self._store.open()
        return lambda distance: min(1, max(0, documents.similarity(distance))) if documents else 0


def _require_vector_mode(options: Mapping[str, Any]) -> None:
    if (mode := options.get("mode", "vector")) != "vector":
        raise InvalidInputError(
            f"Cannot give relevance scores in mode {mode!r}: its scores have no fixed scale."
            " Call similarity_search_with_score"
        )
    if options.get("rerank"):
        raise InvalidInputError(
            "Cannot give relevance scores with rerank: a model's scores have no fixed scale."
            " Call similarity_search_with_score"
        )


def _document(entry: Entry) -> Document:
    return Document(id=entry.id, page_content=entry.text, metadata=entry.metadata)
