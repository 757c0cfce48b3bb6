"""LangChain's standard suite, and the answers of its own store."""

import pytest
import vicinal
from client_node import example
from langchain_core.documents import Document
from langchain_core.embeddings import DeterministicFakeEmbedding
from langchain_core.indexing import InMemoryRecordManager, index
from langchain_core.vectorstores import InMemoryVectorStore
from langchain_tests.integration_tests import VectorStoreIntegrationTests
from vicinal.langchain import VicinalVectorStore

EMBEDDING = DeterministicFakeEmbedding(size=8)
DOCUMENTS = [Document(f"text {n}", id=str(n), metadata={"year": 2000 + n}) for n in range(40)]


class TestStandardSuite(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self, db, name):
        return VicinalVectorStore(self.get_embeddings(), name, database=db)


@pytest.fixture
def store(db, name):
    return VicinalVectorStore.from_documents(
        DOCUMENTS, EMBEDDING, collection_name=name, database=db
    )


@pytest.mark.parametrize("search_type", ["similarity", "mmr"])
def test_a_retriever_with_a_filter_finds_what_the_store_in_memory_does(store, search_type):
    reference = InMemoryVectorStore.from_documents(DOCUMENTS[10:], EMBEDDING)
    options = {"filter": {"year": {"$gte": 2010}}}
    found = store.as_retriever(search_type=search_type, search_kwargs=options).invoke("query")
    assert found == reference.as_retriever(search_type=search_type).invoke("query")


def test_columns_choose_the_metadata_of_the_documents(store):
    [whole] = store.similarity_search("text 7", 1)

    for columns in (["text"], "text", []):
        assert store.similarity_search("text 7", 1, columns=columns) == [
            Document(whole.page_content, id=whole.id)
        ]
    assert store.similarity_search("text 7", 1, columns=["Metadata"]) == [whole]


def test_relevance_is_the_cosine(store):
    reference = InMemoryVectorStore.from_documents(DOCUMENTS, EMBEDDING)
    cosines = [score for _, score in reference.similarity_search_with_score("query", 40)]
    found = store.similarity_search_with_relevance_scores("query", 40, score_threshold=0.3)
    assert [score for _, score in found] == pytest.approx([c for c in cosines if c > 0.3], abs=1e-5)


def test_retrievers_by_keywords_and_hybrid(db, name):
    store = VicinalVectorStore.from_documents(
        DOCUMENTS, EMBEDDING, collection_name=name, database=db, analyzer="english"
    )

    def ids(query, **options):
        return [each.id for each in store.as_retriever(search_kwargs=options).invoke(query)]

    assert ids("7 and 31", mode="keyword", filter={"year": {"$gt": 2010}}) == ["31"]
    assert ids("texts 12", mode="keyword", operator="phrase") == ["12"]
    assert ids("7", mode="hybrid", exact=True) == [*dict.fromkeys(["7", *ids("7")])][:4]
    assert ids("7", mode="hybrid", alpha=1) == ids("7")
    assert ids("7", mode="hybrid", k=2, offset=2) == ids("7", mode="hybrid")[2:]
    assert ids("xyzzy", mode="hybrid", max_distance=0.001) == []
    assert store.similarity_search_with_score(
        "7", mode="hybrid", group_by="metadata.year"
    ) == store.similarity_search_with_score("7", mode="hybrid")
    with pytest.raises(vicinal.InvalidInputError, match="no fixed scale"):
        store.similarity_search_with_relevance_scores("7", mode="hybrid")
    with pytest.raises(vicinal.InvalidInputError, match="has 'english'"):
        VicinalVectorStore(EMBEDDING, name, database=db, analyzer="german")


def test_keywords_without_an_index_name_the_remedy(store):
    with pytest.raises(vicinal.InvalidInputError, match=r"set_text_index\('text', 'english'\)"):
        store.similarity_search("7", mode="keyword")


def test_delete_by_filter(store, db, name):
    for nothing in (None, {}, {"$and": []}):
        with pytest.raises(vicinal.InvalidInputError, match="TRUE"):
            store.delete(filter=nothing)
    store.delete([])
    store.delete(filter={"year": {"$lt": 2030}})
    assert db[name].count() == 10


def test_the_indexing_api(db, name):
    store, records = VicinalVectorStore(EMBEDDING, name, database=db), InMemoryRecordManager("n")
    for documents in (DOCUMENTS, DOCUMENTS[:3]):
        index(documents, records, store, cleanup="full", key_encoder="sha256")
        assert db[name].count() == len(documents)


@pytest.mark.parametrize("key", [["tenant", "id"], ["id", "tenant"]])
def test_a_collection_that_is_keyed_by_tenant_takes_plain_ids(db, name, key):
    types = {"tenant": "string", "id": "string", "text": "string", "metadata": "json"}
    notes = db.create_collection(
        name, vectors={"v": 8}, types=types, key=key, partition_key="tenant", shards=3
    )
    store, records = VicinalVectorStore(EMBEDDING, name, database=db), InMemoryRecordManager("n")
    documents = [Document(f"text {n}", metadata={"tenant": "ab"[n % 2]}) for n in range(6)]
    for some in (documents, documents[:3]):
        index(some, records, store, cleanup="full", key_encoder="sha256")
        assert notes.count() == len(some)

    [made] = store.add_documents([Document("pump", metadata={"tenant": "a"})])
    assert store.similarity_search("pump", 1, filter={"tenant": "a"})[0].id == made
    twins = store.add_texts(["x", "y"], [{"tenant": "a"}, {"tenant": "b"}], ids=["7", "7"])
    with pytest.raises(vicinal.InvalidInputError, match="pass one of these as the id"):
        store.delete(["7"])
    store.delete([twins[0], "absent"])
    assert [each.page_content for each in store.get_by_ids(["7", "absent"])] == ["y"]
    with pytest.raises(vicinal.InvalidInputError, match=r"lacks the metadata \['tenant'\]"):
        store.add_texts(["z"])


def test_the_example_of_the_manual(node):
    names = {"embeddings": EMBEDDING, "documents": DOCUMENTS[:21]}
    program = example("docs/python/integrations.md", "vicinal.langchain")
    exec(program.replace("grpc://127.0.0.1:8741", node.uri), names)
    assert names["retriever"].invoke("query") == [DOCUMENTS[20]]
