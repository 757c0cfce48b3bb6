"""Both stores return their documents in the order of a reranking model."""

import length_reranker
import pytest
import vicinal
from client_node import Node
from langchain_core.embeddings import DeterministicFakeEmbedding
from llama_index.core.schema import TextNode
from llama_index.core.vector_stores import VectorStoreQuery
from vicinal import langchain, llama_index

TEXTS = ["ox" + "!" * n for n in range(9)]
RERANK = vicinal.Rerank("lengths", "text", query="ox!!!!!!!!")


@pytest.fixture(scope="module")
def db(tmp_path_factory):
    home = tmp_path_factory.mktemp("reranking")
    with (
        length_reranker.serving(home) as folder,
        Node(home, f"reranking.models={folder.parent}") as node,
        vicinal.connect(node.uri) as database,
    ):
        yield database


def test_langchain(db, name):
    store = langchain.VicinalVectorStore.from_texts(
        TEXTS, DeterministicFakeEmbedding(size=8), collection_name=name, database=db
    )

    found = store.similarity_search_with_score("ox", 2, rerank=RERANK)

    assert [each.page_content for each, _ in found] == [TEXTS[8], TEXTS[7]]
    assert [score for _, score in found] == [-10, -9]
    with pytest.raises(vicinal.InvalidInputError, match="no fixed scale"):
        store.similarity_search_with_relevance_scores("ox", 2, rerank=RERANK)


def test_llama_index(db, name):
    store = llama_index.VicinalVectorStore(collection_name=name, database=db)
    store.add([TextNode(text=text, embedding=[1.0, len(text)]) for text in TEXTS])

    found = store.query(VectorStoreQuery([1.0, 0.0], similarity_top_k=2), rerank=RERANK)

    assert [each.text for each in found.nodes] == [TEXTS[8], TEXTS[7]]
    assert found.similarities == [10, 9]
