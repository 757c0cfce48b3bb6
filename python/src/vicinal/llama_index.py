"""A LlamaIndex vector store. It needs the extra ``llama-index``."""

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from itertools import product
from typing import Any

from llama_index.core.bridge.pydantic import PrivateAttr
from llama_index.core.schema import (
    BaseNode,
    ImageNode,
    IndexNode,
    MetadataMode,
    NodeRelationship,
    RelatedNodeInfo,
    TextNode,
)
from llama_index.core.vector_stores.types import (
    BasePydanticVectorStore,
    MetadataFilters,
    VectorStoreQuery,
    VectorStoreQueryMode,
    VectorStoreQueryResult,
)
from llama_index.core.vector_stores.utils import metadata_dict_to_node, node_to_metadata_dict

from vicinal import _unicode
from vicinal._address import DEFAULT_URI
from vicinal._conditions import ALWAYS, Condition, all_of, listed
from vicinal._database import Database
from vicinal._documents import Documents, DocumentStore, Entry, Layout
from vicinal._inference import Metric
from vicinal._llama_filters import SOURCE, condition
from vicinal._warnings import warn
from vicinal.errors import InvalidInputError

__all__ = ["VicinalVectorStore"]

_OWN_COLUMNS = {SOURCE: "string", "_node_type": "string", "_node_content": "string"}
# An index remembers the ids of only these kinds, and as_retriever() passes them as node_ids.
_REMEMBERED_KINDS = [IndexNode.class_name(), ImageNode.class_name()]
# Two such lists and the metadata filter fit into the million characters of a filter.
_MAX_ID_CHARACTERS = 300_000
_ID_OVERHEAD = 24
_KEYWORD_MODES = (VectorStoreQueryMode.TEXT_SEARCH, VectorStoreQueryMode.HYBRID)


class VicinalVectorStore(BasePydanticVectorStore):
    """Nodes in a collection, which the first write creates if there is none.

    A retriever's ``vector_store_kwargs`` are `vicinal.SearchOptions`, such as ``exact`` and ``ef``.
    With ``ignore_node_ids=True``, it searches all nodes, whichever the index remembers.
    The query modes ``text_search`` and ``hybrid`` need a text index.

    Args:
        database: An address, or what `vicinal.connect` returned.
        metric: Of a new collection; by default, cosine.
        text_column: Has a node's text. The other attributes are metadata.
        vector_column: Needed if the collection has several.
        analyzer: Gives a new collection a text index, as with ``"english"``.
    """

    stores_text: bool = True
    _store: DocumentStore = PrivateAttr()

    def __init__(
        self,
        collection_name: str = "llama_index",
        *,
        database: Database | str = DEFAULT_URI,
        metric: Metric | None = None,
        text_column: str = "text",
        vector_column: str | None = None,
        analyzer: str | None = None,
    ) -> None:
        super().__init__(stores_text=True)
        layout = Layout(text_column, vector_column, metric, _OWN_COLUMNS, analyzer)
        self._store = DocumentStore(database, collection_name, layout)

    @classmethod
    def class_name(cls) -> str:
        return "VicinalVectorStore"

    @property
    def client(self) -> Database:
        return self._store.database

    def add(self, nodes: Sequence[BaseNode], **kwargs: Any) -> list[str]:
        return self._store.add(list(map(_entry, nodes)), [node.get_embedding() for node in nodes])

    def query(
        self, query: VectorStoreQuery, *, ignore_node_ids: bool | None = None, **kwargs: Any
    ) -> VectorStoreQueryResult:
        if query.mode == VectorStoreQueryMode.MMR:
            weight = kwargs.pop("mmr_threshold", query.mmr_threshold)
            kwargs["mmr"] = 0.5 if weight is None else weight
        elif query.mode not in (VectorStoreQueryMode.DEFAULT, *_KEYWORD_MODES):
            raise InvalidInputError(
                f"query mode {query.mode}; expected default, mmr, text_search or hybrid"
            )
        if query.query_str is None and query.mode in _KEYWORD_MODES:
            raise InvalidInputError(f"query mode {query.mode} without query_str; pass the text")
        if query.query_embedding is None and query.mode != VectorStoreQueryMode.TEXT_SEARCH:
            raise InvalidInputError("a query without query_embedding; embed its text first")
        documents = self._store.open()
        if documents is None:
            return VectorStoreQueryResult(nodes=[], similarities=[], ids=[])
        # Retrievers pass an empty list of nodes for no restriction.
        node_ids = None if ignore_node_ids else query.node_ids or None
        where = _where(documents, node_ids, query.filters, query.doc_ids)
        found = _search(documents, query, where, kwargs)
        if node_ids and ignore_node_ids is None and _are_remembered(hit for hit, _ in found):
            _warn_of_hidden_nodes(documents, node_ids)
        return VectorStoreQueryResult(
            nodes=[_node(documents, entry) for entry, _ in found],
            similarities=[score for _, score in found],
            ids=[entry.id for entry, _ in found],
        )

    def get_nodes(
        self, node_ids: list[str] | None = None, filters: MetadataFilters | None = None
    ) -> list[BaseNode]:
        documents = self._store.open()
        if documents is None:
            return []
        if node_ids is not None and filters is None:
            entries = documents.get(node_ids)
        else:
            parts = map(documents.scan, _where(documents, node_ids, filters))
            entries = [entry for part in parts for entry in part]
        return [_node(documents, entry) for entry in entries]

    def delete(self, ref_doc_id: str | None, **delete_kwargs: Any) -> None:
        """Deletes the nodes of a source document."""
        if ref_doc_id is None:
            warn("Nothing was deleted: ref_doc_id is None. Delete nodes by id with delete_nodes()")
        elif documents := self._store.open():
            documents.collection.delete(filter=documents.column(SOURCE).test("$in", ref_doc_id).sql)

    def delete_nodes(
        self,
        node_ids: list[str] | None = None,
        filters: MetadataFilters | None = None,
        **delete_kwargs: Any,
    ) -> None:
        """Deletes the nodes that match both. To delete all, call `clear`."""
        documents = self._store.open()
        if documents and node_ids is not None and filters is None:
            documents.collection.delete(documents.keys(node_ids))
        elif documents:
            for among in _has_ids(documents, node_ids):
                documents.delete_where(lambda each: condition(each, filters), among)

    def clear(self) -> None:
        if documents := self._store.open():
            documents.collection.transaction(replace=True).commit()

    # The inherited ones would block the event loop.

    async def async_add(self, nodes: Sequence[BaseNode], **kwargs: Any) -> list[str]:
        return await asyncio.to_thread(self.add, nodes, **kwargs)

    async def aquery(self, query: VectorStoreQuery, **kwargs: Any) -> VectorStoreQueryResult:
        return await asyncio.to_thread(self.query, query, **kwargs)

    async def aget_nodes(self, *args: Any, **kwargs: Any) -> list[BaseNode]:
        return await asyncio.to_thread(self.get_nodes, *args, **kwargs)

    async def adelete(self, *args: Any, **kwargs: Any) -> None:
        await asyncio.to_thread(self.delete, *args, **kwargs)

    async def adelete_nodes(self, *args: Any, **kwargs: Any) -> None:
        await asyncio.to_thread(self.delete_nodes, *args, **kwargs)

    async def aclear(self) -> None:
        await asyncio.to_thread(self.clear)


def _search(
    documents: Documents, query: VectorStoreQuery, where: list[str | None], options: dict[str, Any]
) -> list[tuple[Entry, float]]:
    """The hits with their scores, of which the larger is the better."""
    vector: Any = query.query_embedding
    k = query.similarity_top_k
    if query.mode not in _KEYWORD_MODES:
        found = documents.search_any(vector, k, where, **options)
        if options.get("rerank"):
            return [(entry, -distance) for entry, distance in found]
        return [(entry, documents.similarity(distance)) for entry, distance in found]
    words = documents.match(query.query_str or "", options.pop("operator", "any"))
    if query.mode == VectorStoreQueryMode.TEXT_SEARCH:
        found = documents.search_any(words, query.sparse_top_k or k, where, **options)
        return [(entry, -distance) for entry, distance in found]
    options.setdefault("alpha", query.alpha)
    if query.sparse_top_k:
        options.setdefault("candidates", max(k, query.sparse_top_k))
    return documents.search_hybrid(words, vector, query.hybrid_top_k or k, where, **options)


def _entry(node: BaseNode) -> Entry:
    text = node.get_content(MetadataMode.NONE)
    _unicode.require_valid([node.node_id, text, node.metadata], f"add node {node.node_id!r}")
    stored = node_to_metadata_dict(node, remove_text=isinstance(node, TextNode))
    own = {**{name: stored[name] for name in _OWN_COLUMNS}, SOURCE: node.ref_doc_id}
    # A filter cannot tell an empty list from others, but IS_EMPTY finds an absent one.
    # The node's content keeps it.
    given = node.model_dump(mode="json", include={"metadata"})["metadata"]
    metadata = {key: value for key, value in given.items() if value != []}
    return Entry(node.node_id, text, metadata, own)


def _node(documents: Documents, entry: Entry) -> BaseNode:
    """The columns, which any client may have changed, count more than the serialized node."""
    if not entry.own.get("_node_content"):
        return TextNode(id_=entry.id, text=entry.text, metadata=entry.metadata)
    node = metadata_dict_to_node(entry.own)
    node.id_ = entry.id
    if node.get_content(MetadataMode.NONE) != entry.text:
        node.set_content(entry.text)
    node.metadata = _metadata(documents, node.metadata, entry.metadata)
    source = entry.own.get(SOURCE, node.ref_doc_id)
    if source is None:
        node.relationships.pop(NodeRelationship.SOURCE, None)
    elif source != node.ref_doc_id:
        node.relationships[NodeRelationship.SOURCE] = RelatedNodeInfo(node_id=source)
    return node


def _metadata(
    documents: Documents, written: Mapping[str, Any], current: dict[str, Any]
) -> dict[str, Any]:
    """Only the serialized node has the empty values. They count until the metadata is replaced."""
    empty = {key for key, value in written.items() if value in (None, [])}
    compared = {*written, *current} - empty - set(documents.columns)
    if any(written.get(key) != current.get(key) for key in compared):
        return current
    return {key: written[key] for key in written if key in empty or key in current} | current


def _where(
    documents: Documents,
    node_ids: list[str] | None,
    filters: MetadataFilters | None,
    doc_ids: list[str] | None = None,
) -> list[str | None]:
    """Disjoint filters that together match the nodes; several if the ids are too many for one."""
    parts = [[condition(documents, filters)], _has_ids(documents, node_ids)]
    if doc_ids is not None:
        parts.append([documents.column(SOURCE).test("$in", ids) for ids in _chunks(doc_ids)])
    return [all_of(each).as_filter() for each in product(*parts)]


def _has_ids(documents: Documents, node_ids: list[str] | None) -> list[Condition]:
    return [ALWAYS] if node_ids is None else [documents.has_id(ids) for ids in _chunks(node_ids)]


def _chunks(ids: list[str]) -> list[list[str]]:
    """One list or more. None is the id of no node and of no document."""
    chunks: list[list[str]] = [[]]
    size = 0
    for each in dict.fromkeys(each for each in listed(ids) if each is not None):
        if size > _MAX_ID_CHARACTERS:
            chunks.append([])
            size = 0
        chunks[-1].append(each)
        size += len(str(each)) + _ID_OVERHEAD
    return chunks


def _are_remembered(entries: Iterable[Entry]) -> bool:
    return all(entry.own.get("_node_type") in _REMEMBERED_KINDS for entry in entries)


def _warn_of_hidden_nodes(documents: Documents, node_ids: list[str]) -> None:
    """A query does not tell the ids of as_retriever() from a caller's own, so both restrict."""
    sample = documents.get(node_ids[:: 1 + len(node_ids) // 32])
    others = documents.column("_node_type").test("$nin", _REMEMBERED_KINDS).sql
    if sample and _are_remembered(sample) and documents.exists(others):
        warn(
            "This query leaves out all text nodes: its node_ids name only IndexNodes and"
            " ImageNodes, as those of index.as_retriever() do. To search all nodes, pass"
            " vector_store_kwargs={'ignore_node_ids': True}; False silences this warning"
        )
