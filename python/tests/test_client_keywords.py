"""Keyword searches, against BM25 as its paper defines it."""

import asyncio
import math

import pandas as pd
import pytest
import vicinal
import vicinal.aio

BODIES = ["red fox", "red red hen", None, "", "the quick red fox jumps", "fox red"]
FRAME = pd.DataFrame({"id": range(6), "body": BODIES, "vector": [[1.0, n] for n in range(6)]})


def bm25(query, k1=1.2, b=0.75):
    texts = {key: body.split() for key, body in enumerate(BODIES) if body}
    mean = sum(map(len, texts.values())) / len(texts)
    scores = {}
    for term in query.split():
        having = {key: words for key, words in texts.items() if term in words}
        idf = math.log(1 + (len(texts) - len(having) + 0.5) / (len(having) + 0.5))
        for key, words in having.items():
            count, length = words.count(term), k1 * (1 - b + b * len(words) / mean)
            scores[key] = scores.get(key, 0) + idf * count / (count + length)
    return scores


def scores(result):
    frame = result.to_pandas()
    return dict(zip(frame["id"], -frame["_distance"], strict=True))


def test_a_new_collection_is_searched_by_terms_phrases_and_in_a_hybrid_search(db, name):
    notes = db.create_collection(name, FRAME, shards=3, text={"body": "standard"})

    assert scores(notes.search(vicinal.Match("Fox hen"))) == pytest.approx(bm25("fox hen"))
    assert list(scores(notes.search(vicinal.Match("red fox", "all")))) == [0, 5, 4]
    assert list(scores(notes.search(vicinal.Match("red fox", "phrase"), filter="id > 0"))) == [4]
    hybrid = notes.hybrid_search({"body": vicinal.Match("fox"), "vector": [1, 5]}, k=1)
    assert hybrid.to_pandas()["id"].tolist() == [5]


def test_finds_misspelled_and_unfinished_words(db, name):
    notes = db.create_collection(name, FRAME, shards=2, text={"body": "standard"})
    typed = vicinal.Match("quikc ju", "all", highlight=True, prefix=True, fuzzy=True)

    assert marked(notes.search(typed)) == {4: ["quick", "jumps"]}
    assert marked(notes.hybrid_search({"body": typed, "vector": [1, 4]}, k=1)) == {
        4: ["quick", "jumps"]
    }
    assert len(notes.search(vicinal.Match("quikc ju"))) == 0


def marked(result, column="body"):
    return {
        hit["id"]: [hit[column][each["start"] : each["end"]] for each in hit["_highlights"][column]]
        for hit in result
    }


def test_highlights_slice_python_strings_and_match_filters_every_read(db, name):
    frame = FRAME.assign(body=["😀𠮷 <b>Red</b> fox", *BODIES[1:]], n=[0, 0, 0, 1, 1, 1])
    notes = db.create_collection(name, frame, shards=2, text={"body": "standard"})
    red = vicinal.Match("red", highlight=True)

    assert marked(notes.search(red)) == {0: ["Red"], 1: ["red", "red"], 4: ["red"], 5: ["red"]}
    assert marked(notes.search(red, 1, group_by="n")) == {1: ["red", "red"]}
    assert marked(notes.search(vicinal.Match("absent", highlight=True))) == {}
    phrase = vicinal.Match("red fox", "phrase", highlight=True)
    hybrid = notes.hybrid_search({"body": phrase, "vector": [1, 2]}, candidates=1)
    assert marked(hybrid) == {2: [], 4: ["red fox"]}
    assert notes.search(phrase, columns=[]).to_arrow().column_names[1:] == ["id", "_highlights"]

    assert notes.count("body NOT MATCH 'fox'") == 2
    assert notes.search([1, 0], 1, filter="body MATCH 'hen jumps'")[0]["id"] == 1
    notes.update({"n": 7}, filter="body MATCH ALL 'fox red'")
    assert sorted(notes.scan("n = 7")["id"].to_pylist()) == [0, 4, 5]
    notes.delete(filter="body MATCH PHRASE 'fox red'")
    assert notes.count() == 5


def test_one_text_is_matched_and_embedded_by_the_node(node, db, name):
    notes = db.create_collection(
        name,
        vectors={"v": 384},
        types={"id": "int64", "body": "string"},
        text={"body": "english"},
        properties={"embedding.v.model": "all-MiniLM-L6-v2"},
    )
    bodies = ["a puppy", "the dogs bark", "stocks fell"]
    notes.upsert({"id": [0, 1, 2], "body": bodies, "v": notes.embed(bodies)})
    expected = notes.hybrid_search({"body": vicinal.Match("dog"), "v": "dog"}).to_list()

    async def awaited():
        async with await vicinal.aio.connect(node.uri) as database:
            return await (await database.collection(name)).hybrid_search("dog")

    assert [hit["id"] for hit in expected] == [1, 0, 2]
    assert notes.hybrid_search("dog").to_list() == expected == asyncio.run(awaited()).to_list()
    assert marked(notes.hybrid_search(vicinal.Match("dog", highlight=True), 1)) == {1: ["dogs"]}
    assert notes.hybrid_search("dog", max_distance=0.7)["id"].to_pylist() == [1, 0]
    assert len(notes.hybrid_search("xyzzy", max_distance=0.5)) == 0
    with pytest.raises(vicinal.InvalidInputError, match="a query for each column"):
        notes.hybrid_search("dog", weights={"v": 2})


def test_a_hybrid_search_has_groups_pages_and_largest_distances(db, name):
    frame = FRAME.assign(page=["a", "b", "b", None, "c", "a"], title="fox")
    text = {"body": "standard", "title": "standard"}
    notes = db.create_collection(name, frame, shards=3, text=text)
    queries = {"body": "hen", "vector": [1, 2]}

    def ids(**options):
        return notes.hybrid_search(queries, **options)["id"].to_pylist()

    pages = notes.hybrid_search(queries, 3, group_by="page", group_size=2).to_pandas()
    assert pages["id"].tolist() == [1, 2, 3, 4]
    assert pages["_group"].fillna("none").tolist() == ["b", "b", "none", "c"]
    assert pages["_group_score"].tolist() == pytest.approx([2 / 61, 2 / 61, 1 / 62, 1 / 63])
    assert ids(k=2, offset=2) == ids(k=6)[2:4]
    assert ids(max_distance={"vector": 0.001}) == [1, 2]
    assert ids(max_distance={"body": -9, "vector": 0.001}) == [2]
    nonsense = {"body": "xyzzy", "vector": [-1, -9]}
    assert len(notes.hybrid_search(nonsense, max_distance={"vector": 0.5}, group_by="page")) == 0
    with pytest.raises(vicinal.InvalidInputError, match=r"a dict, as in \{'vector': 0.5\}"):
        ids(max_distance=0.5)


def test_an_index_is_added_changed_and_dropped(db, name):
    notes = db.create_collection(name, FRAME, vectors={"vector": vicinal.Vector(index="ivf")})
    notes.flush()

    notes.set_text_index("body", "whitespace", k1=2, b=0.1)
    assert scores(notes.search(vicinal.Match("red"))) == pytest.approx(bm25("red", 2, 0.1))
    notes.set_text_index("body", "english")
    assert list(scores(notes.search(vicinal.Match("jumping")))) == [4]
    for column, analyzer in [("body", "klingon"), ("nope", "english")]:
        with pytest.raises(vicinal.VicinalError, match=f"'({column}|{analyzer})'"):
            notes.set_text_index(column, analyzer)
    notes.create_snapshot("english")
    notes.set_text_index("body", None)
    assert list(scores(notes.at("english").search(vicinal.Match("jumping")))) == [4]
    assert notes.describe()["collection"]["vectors"]["vector"]["index"] == "ivf"
    with pytest.raises(vicinal.InvalidInputError, match="without a text index"):
        notes.search(vicinal.Match("red"))


@pytest.mark.parametrize(
    ("text", "message"),
    [({"body": "klingon"}, r"'klingon'.*english"), ({"vector": "english"}, r"'vector'.*\[body\]")],
)
def test_a_wrong_index_is_refused_with_what_would_be_right(db, name, text, message):
    with pytest.raises(vicinal.VicinalError, match=message):
        db.create_collection(name, FRAME, text=text)


def test_a_definition_without_a_normalization_stands_for_the_stored_one(db, name):
    notes = db.create_collection(
        name, vectors={"v": 2}, types={"body": "string"}, text={"body": "english"}
    )
    notes.upsert([{"id": 1, "v": [1, 0], "body": "Her résumé"}])
    own = notes._action("describe-collection")["collection"]
    assert own["properties"].pop("text.body.normalization") == "unicode"
    change = {"op": "set-property", "name": "owner", "value": "ops"}

    db._connection.action("alter-collection", **{"from": own, "to": own})
    notes._action("update-schema", changes=[change], **{"from": own})

    assert len(notes.search(vicinal.Match("resume"))) == 0
    notes.set_text_index("body", "english", normalization="unaccent")
    notes.set_text_index("body", "english", k1=2)
    assert len(notes.search(vicinal.Match("resume"))) == 1
