"""LlamaIndex's retrievers find in Vicinal what they find in its own, exact store."""

import random
import uuid

import numpy as np
import pytest
import vicinal
from client_node import example
from llama_index.core import MockEmbedding, QueryBundle, StorageContext, VectorStoreIndex
from llama_index.core.schema import (
    ImageNode,
    IndexNode,
    NodeRelationship,
    RelatedNodeInfo,
    TextNode,
)
from llama_index.core.vector_stores import MetadataFilter, MetadataFilters, VectorStoreQuery
from llama_index.core.vector_stores.utils import build_metadata_filter_fn
from vicinal.llama_index import VicinalVectorStore

RANDOM = np.random.default_rng(3)
MODEL = MockEmbedding(embed_dim=8)
QUERY = QueryBundle("query", embedding=RANDOM.normal(size=8).tolist())
CHOICES = {
    "year": [2019, 2020, 2020.5, 2021, None],
    "title": ["", "100% wool", "100 wools", "it's"],
    "tags": [[], ["a"], ["a", "b"], ["c"]],
}
NODES = [
    TextNode(
        id_=f"n{n}",
        text=f"text {n}",
        embedding=RANDOM.normal(size=8).tolist(),
        metadata={
            key: values[RANDOM.integers(len(values))]
            for key, values in CHOICES.items()
            if RANDOM.random() < 0.8
        },
        relationships={NodeRelationship.SOURCE: RelatedNodeInfo(node_id=f"d{n % 4}")},
    )
    for n in range(200)
]
FILTERS = [
    MetadataFilter(key=key, operator=operator, value=value)
    for key, operator, value in [
        *(("year", operator, 2020) for operator in ("==", "!=", "<", "<=", ">", ">=")),
        ("year", "in", [2019, 2021]),
        ("title", "nin", ["it's", ""]),
        ("title", "text_match", "0% w"),
        ("title", "is_empty", None),
        ("tags", "is_empty", None),
        ("tags", "contains", "a"),
        ("tags", "any", ["b", "c"]),
        ("tags", "all", ["a", "b"]),
        ("doc_id", "==", "d1"),
    ]
]


def indexed(store):
    context = StorageContext.from_defaults(vector_store=store)
    return VectorStoreIndex(NODES, storage_context=context, embed_model=MODEL)


@pytest.fixture(scope="module")
def indexes(db):
    return indexed(VicinalVectorStore(database=db)), indexed(None)


@pytest.mark.parametrize("condition", ["and", "or", "not"])
@pytest.mark.parametrize("filter", FILTERS, ids=lambda each: f"{each.key} {each.operator.name}")
def test_a_retriever_with_filters_returns_the_exact_answer(indexes, filter, condition):
    other = MetadataFilter(key="ref_doc_id", operator="in", value=["d1", "d2"])
    for parts, k in (([filter], 200), ([filter, other], 5)):
        filters = MetadataFilters(filters=parts, condition=condition)
        found, exact = (
            each.as_retriever(similarity_top_k=k, filters=filters).retrieve(QUERY)
            for each in indexes
        )
        assert [each.node for each in found] == [each.node for each in exact] != []
        assert [each.score for each in found] == pytest.approx([e.score for e in exact], abs=1e-5)


async def test_nested_filters_and_mmr_from_a_coroutine(indexes):
    inner = MetadataFilters(filters=[FILTERS[2], FILTERS[4]], condition="or")
    retriever = indexes[0].as_retriever(
        similarity_top_k=200,
        filters=MetadataFilters(filters=[inner], condition="not"),
        doc_ids=["d0"],
        vector_store_query_mode="mmr",
    )
    assert {each.node_id for each in await retriever.aretrieve(QUERY)} == {
        node.node_id for node in NODES[::4] if node.metadata.get("year") in (2020, None)
    }


def test_deletes(db, name):
    store = VicinalVectorStore(name, database=db)
    assert store.get_nodes() == []
    store.add(NODES[:8])
    for vacuous in ([], [MetadataFilter(key="doc_id", operator="nin", value=[])]):
        with pytest.raises(vicinal.InvalidInputError):
            store.delete_nodes(filters=MetadataFilters(filters=vacuous))
    store.delete_nodes([])
    store.delete("d0")
    store.delete_nodes(["n7"])
    store.delete_nodes(["n1", "n2"], MetadataFilters(filters=FILTERS[-1:]))
    assert sorted(node.node_id for node in store.get_nodes()) == ["n2", "n3", "n5", "n6"]
    assert [node.text for node in store.get_nodes(["n6", "n1", "n2"])] == ["text 6", "text 2"]
    store.clear()
    assert store.get_nodes() == []


def test_a_table_that_others_wrote(db, name):
    db.create_collection(name, {"id": 7, "plot": "a heist", "year": 2020, "v": QUERY.embedding})
    store = VicinalVectorStore(name, database=db, text_column="plot")
    index = VectorStoreIndex.from_vector_store(store, MODEL)
    [found] = index.as_retriever(filters=MetadataFilters(filters=FILTERS[:1])).retrieve(QUERY)
    assert (found.node_id, found.text, found.metadata) == ("7", "a heist", {"year": 2020})


def test_the_example_of_the_manual(node):
    names = {"embed_model": MODEL, "nodes": NODES}
    program = example("docs/python/integrations.md", "vicinal.llama_index")
    exec(program.replace("grpc://127.0.0.1:8741", node.uri), names)
    assert min(each.metadata["year"] for each in names["retriever"].retrieve(QUERY)) >= 2020


def text_node(id, **metadata):
    return TextNode(id_=id, text=id, metadata=metadata, embedding=QUERY.embedding)


def test_random_filters_match_what_the_evaluator_of_llama_index_does(db, name):
    print("seed", seed := random.randrange(2**32))
    draw = random.Random(seed)
    words, numbers = ["red", "Red", "bored", "é_%", "É", "it's", "a\\b", ""], [0, 1, 2, -7]
    lists = [[], ["red"], ["Red", "É"], ["bored", "", "red"]]
    values = {"word": words, "n": numbers, "tag": words + lists}
    values["any"] = [*words, *numbers, *lists, 1.0, 2.5, True, False]
    rows = {
        str(n): {k: draw.choice([*v, None]) for k, v in values.items() if draw.random() < 0.8}
        for n in range(80)
    }
    nodes = [text_node(id, **row) for id, row in rows.items()]
    store = VicinalVectorStore(name, database=db)
    store.add(nodes[:40])
    db[name].add_columns({"word": "string", "n": "int32"})
    store.add(nodes[40:])
    assert {each.node_id: each.metadata for each in store.get_nodes()} == rows

    def leaf():
        key = draw.choice(list(values))
        operators = "== != in nin is_empty " + {
            "word": "< >= contains any all text_match text_match_insensitive",
            "n": "< <= > >=",
            "tag": "contains any all",
        }.get(key, "")
        operator = draw.choice(operators.split())
        pool = {"n": numbers, "any": draw.choice([words, numbers])}.get(key, words)
        if operator in ("in", "nin", "any", "all"):
            return MetadataFilter(key=key, operator=operator, value=draw.sample(pool, 2))
        value = draw.choice([*pool, None] if operator in ("==", "!=") else pool)
        return MetadataFilter(key=key, operator=operator, value=value)

    for _ in range(200):
        leaves = [leaf() for _ in range(draw.randint(1, 2))]
        filters = MetadataFilters(filters=leaves, condition=draw.choice(["and", "or", "not"]))
        expected = set(filter(build_metadata_filter_fn(rows.get, filters), rows))
        assert {each.node_id for each in store.get_nodes(filters=filters)} == expected, filters


def test_none_is_no_source_document(db, name):
    store = VicinalVectorStore(name, database=db)
    store.add([text_node("a"), text_node("b"), NODES[0]])
    with pytest.warns(UserWarning, match="delete_nodes"):
        store.delete(None)
    no_source = MetadataFilters(filters=[MetadataFilter(key="doc_id", value=None)])
    with pytest.warns(UserWarning, match="Kept documents"):
        store.delete_nodes(filters=no_source)
    assert db[name].count() == 3


@pytest.mark.parametrize(
    ("operator", "value", "kept"),
    [("any", ["red"], "cd"), ("all", ["red"], "cd"), ("contains", "red", "cd"), ("!=", None, "d")],
)
def test_a_delete_keeps_nodes_that_match_only_loosely(db, name, operator, value, kept):
    store = VicinalVectorStore(name, database=db)
    tags = {"a": ["red", "blue"], "b": "red", "c": "bored", "d": None}
    store.add([text_node(id, tag=tag) for id, tag in tags.items()])
    filters = MetadataFilters(filters=[MetadataFilter(key="tag", operator=operator, value=value)])
    with pytest.warns(UserWarning, match=f"Kept documents such as '{kept[0]}'"):
        store.delete_nodes(list(tags), filters)
    assert {each.node_id for each in store.get_nodes()} == set(kept)


def test_a_node_has_what_another_client_patched(db, name):
    store = VicinalVectorStore(name, database=db)
    store.add([text_node("x", a=1, b=2, c=[], d=None)])
    db[name].patch({"id": "x", "metadata": {"a": 5}, "text": "new", "ref_doc_id": "d9"})
    [found] = store.get_nodes()
    assert (found.metadata, found.text, found.ref_doc_id) == ({"a": 5}, "new", "d9")


@pytest.mark.parametrize("other", [IndexNode(text="i", index_id="i"), ImageNode(text="i")])
def test_a_retriever_that_hides_text_nodes_says_how_to_find_them(db, name, other):
    index = VectorStoreIndex.from_vector_store(VicinalVectorStore(name, database=db), MODEL)
    index.insert_nodes([*NODES[:3], other])
    with pytest.warns(UserWarning, match="ignore_node_ids"):
        assert len(index.as_retriever(similarity_top_k=4).retrieve(QUERY)) == 1
    whole = index.as_retriever(similarity_top_k=4, vector_store_kwargs={"ignore_node_ids": True})
    assert len(whole.retrieve(QUERY)) == 4


def test_more_ids_than_a_filter_holds_still_restrict(indexes):
    ids = [str(uuid.UUID(int=n)) for n in range(30_000)]
    ids[::300] = [each.node_id for each in NODES[::2]]
    query = VectorStoreQuery(QUERY.embedding, 7, node_ids=ids)
    store, exact = (each.vector_store for each in indexes)
    assert store.query(query).ids == exact.query(query).ids
    assert len(store.get_nodes(ids, MetadataFilters(filters=[]))) == 100


@pytest.mark.parametrize("id_characters", [300_000, 1000])
def test_text_search_and_hybrid_modes(db, name, monkeypatch, id_characters):
    monkeypatch.setattr("vicinal.llama_index._MAX_ID_CHARACTERS", id_characters)
    store = VicinalVectorStore(name, database=db, analyzer="standard")
    store.add(NODES)
    index = VectorStoreIndex.from_vector_store(store, embed_model=MODEL)
    query = QueryBundle("7 or 150", embedding=QUERY.embedding)
    allowed = [node.node_id for node in NODES[:150]]

    def found(mode, **options):
        retriever = index.as_retriever(vector_store_query_mode=mode, similarity_top_k=3, **options)
        retriever._node_ids = allowed
        return {hit.node_id: hit.score for hit in retriever.retrieve(query)}

    nearest = list(found("default"))
    assert list(found("text_search")) == ["n7"]
    assert list(found("hybrid", alpha=1)) == nearest
    assert list(found("hybrid", alpha=0)) == ["n7", *nearest[:2]]
    fused = found("hybrid", sparse_top_k=3, hybrid_top_k=9)
    ranks = {"n7": 1, **{key: rank for rank, key in enumerate(nearest, 1)}}
    assert fused == pytest.approx({key: 1 / (60 + rank) for key, rank in ranks.items()})


def test_nodes_go_to_their_tenants_in_a_collection_that_is_keyed_by_tenant(db, name):
    columns = ["tenant", "id", "text", "ref_doc_id", "_node_type", "_node_content"]
    types = dict.fromkeys(columns, "string")
    db.create_collection(
        name, vectors={"v": 8}, types=types, key=["tenant", "id"], partition_key="tenant"
    )
    store = VicinalVectorStore(name, database=db)
    nodes = [
        TextNode(id_=f"n{n}", text=f"text {n}", metadata={"tenant": "ab"[n % 2]}) for n in range(4)
    ]
    index = VectorStoreIndex.from_vector_store(store, MODEL)
    index.insert_nodes(nodes)
    store.delete_nodes(["n0"])

    own = MetadataFilters(filters=[MetadataFilter(key="tenant", value="a")])
    assert [hit.text for hit in index.as_retriever(filters=own).retrieve(QUERY)] == ["text 2"]
    assert [node.text for node in store.get_nodes(["n3"])] == ["text 3"]
