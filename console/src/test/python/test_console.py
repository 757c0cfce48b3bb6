"""The console in headless Chromium. Expected results come from the data files, not the node."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from console_harness import (
    AXE,
    CHROMIUM,
    MOVIES,
    QUICK_JVM,
    ROOT,
    Node,
    Tab,
    load_movies,
    running_browser,
    running_node,
)
from playwright.sync_api import Browser, expect

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(
        not (CHROMIUM and AXE.exists()) and "CI" not in os.environ,
        reason="needs chromium, and a run of bin/check-console",
    ),
]

PAGES = ["overview", "records", "search", "map", "recall", "writers"]
PLANE = {"v": {"dimension": 2, "metric": "euclidean"}}
MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with running_node(tmp_path_factory.mktemp("node")) as started:
        yield started


@pytest.fixture(scope="module")
def movies(node: Node) -> pd.DataFrame:
    if not MOVIES and "CI" not in os.environ:
        pytest.skip("needs shared/data/movies")
    return load_movies(node).to_pandas().set_index("id").sort_index()


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with running_browser() as started:
        yield started


@pytest.fixture
def tab(browser: Browser, node: Node) -> Iterator[Tab]:
    with browser.new_page(reduced_motion="reduce") as page:
        opened = Tab(page, node)
        yield opened
        assert opened.faults == []


def nearest(films: pd.DataFrame, vector: np.ndarray) -> pd.DataFrame:
    return films.iloc[np.argsort(-np.stack(films["plot"]) @ vector)[:10]]


def test_movies_are_listed_with_schema_size_and_health(tab: Tab, movies: pd.DataFrame) -> None:
    tab.open("")
    expect(tab.page.locator("article", has_text="movies")).to_contain_text(
        f"{len(movies):,} recordsAvailable"
    )
    tab.check_accessibility()
    tab.click("movies")
    assert tab.column("Vector fields", "Dimension") == ["384"]
    assert tab.column("Vector fields", "Observed recall") == ["–"]
    assert tab.column("Key and attributes", "Name") == ["id", *movies.columns.drop("plot")]
    tab.check_accessibility()


def test_movies_are_filtered_sorted_and_paged(tab: Tab, movies: pd.DataFrame) -> None:
    westerns = movies[movies.main_genre == "Western"]
    newest = list(westerns.sort_values("year", ascending=False, kind="stable").title)
    tab.open("collections/movies/records")
    tab.enter("Filter", "yaer > 1")
    expect(tab.page.get_by_role("alert")).to_contain_text("yaer")
    tab.enter("Filter", "main_genre = 'Western'")
    for text in ["year", "year", "Next"]:
        tab.click(text)
    # The focus has stayed on the button.
    tab.page.keyboard.press("Enter")
    tab.shows(f"51–75 of {len(westerns):,} records")
    assert tab.column("Records", "title") == newest[50:75]
    tab.click("Previous")
    assert tab.column("Records", "title") == newest[25:50]
    tab.page.reload()
    tab.settle()
    assert tab.column("Records", "title") == newest[:25]
    tab.check_accessibility()


def test_movies_are_found_by_text_vector_and_example(tab: Tab, movies: pd.DataFrame) -> None:
    recent = movies[movies.year >= 1990]
    film = recent.iloc[0]
    tab.open("collections/movies/search?exact=1&filter=year >= 1990")
    tab.page.keyboard.press("/")
    tab.page.keyboard.insert_text(f"{film.title}. {film.extract}")
    tab.click("Search")
    assert tab.column("Neighbors", "title")[0] == film.title
    tab.page.get_by_label("Search by").select_option("Vector")
    tab.enter("Query", json.dumps(film["plot"].tolist()))
    assert tab.column("Neighbors", "title") == list(nearest(recent, film["plot"]).title)
    tab.page.get_by_label("Search by").select_option("Like a record")
    tab.enter("Query", str(film.name))
    assert tab.column("Neighbors", "title") == list(nearest(recent[1:], film["plot"]).title)
    assert sum(int(each.replace(",", "")) for each in tab.column("Explanation", "Matching")) == len(
        recent
    )
    tab.check_accessibility()
    tab.page.go_back()
    expect(tab.page.get_by_label("Search by")).to_have_value("vector")


def test_movies_are_mapped_with_colors_and_hits(tab: Tab, movies: pd.DataFrame) -> None:
    film = movies.iloc[-1]
    tab.open(f"collections/movies/map?by=record&q={film.name}&exact=1&color=main_genre")
    tab.shows("10,000 of 12,000 records. Close points")
    assert tab.page.locator(".hits .clipped:not(.id)").all_text_contents() == [
        film.title,
        *nearest(movies[:-1], film["plot"]).title,
    ]
    expect(tab.page.locator(".hits .id").first).to_have_text(f"id {film.name}")
    assert tab.page.locator(".scatter .pin").count() == 11
    assert tab.page.locator(".legend .clipped").all_text_contents()[:3] == list(
        movies.main_genre.value_counts().index[:3]
    )
    tab.check_accessibility()

    canvas = tab.page.locator("canvas")
    painted = """(canvas) => canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height)
      .data.filter(Boolean).length"""
    everything = canvas.evaluate(painted)
    tab.click("Western")
    assert 0 < canvas.evaluate(painted) < everything / 3
    before = tab.page.locator(".scatter .pin").last.get_attribute("style") or ""
    canvas.press("ArrowLeft")
    expect(tab.page.locator(".scatter .pin").last).not_to_have_attribute("style", before)
    tab.page.get_by_label("Color by").select_option("year")
    tab.shows(f" – {movies.year.max()}")


def test_the_recall_of_movies_is_that_against_numpy(tab: Tab, movies: pd.DataFrame) -> None:
    tab.open("collections/movies/recall")
    tab.click("Measure")
    shown = dict(
        zip(tab.column("Recall", "ef"), map(float, tab.column("Recall", "Recall")), strict=True)
    )
    ids = tab.node.call("collections/movies/sample", size=100)["ids"]
    queries = np.stack(movies["plot"][ids])
    truth = movies.index.to_numpy()[np.argsort(-queries @ np.stack(movies["plot"]).T)[:, 1:11]]
    results = tab.node.call("collections/movies/search", vectors=queries.tolist(), k=11, ef=16)[
        "results"
    ]
    found = [[hit["id"] for hit in result["neighbors"]] for result in results]
    recall = np.mean(list(map(np.isin, truth, found, strict=True)))
    assert shown["16"] == pytest.approx(recall, abs=0.005)
    assert shown["16"] < shown["512"]
    assert tab.page.locator(".chart circle").count() == len(shown)
    tab.check_accessibility()


def test_writers_are_followed_live(tab: Tab, node: Node) -> None:
    def commit(writer: str, number: int) -> None:
        record = {"id": 1, "vectors": {"v": [0, 0]}, "attributes": {"at": "2020-01-01T00:00:00Z"}}
        node.call(
            "collections/events/records/write",
            transaction={"writer": writer, "number": number},
            changes=[{"upsert": record}],
        )

    node.call("collections", name="events", vectors=PLANE, attributes={"at": "timestamp"})
    commit("kafka:g/t/id", 5)
    commit("kafka:g/t/0", 2**62 + 1)
    tab.open("collections/events/writers")
    commit("kafka:g/t/0", 2**62 + 4)
    tab.shows("+3")
    assert tab.column("Writers", "Since this page opened") == ["+3"]
    assert tab.column("Writers", "Lag")[0].endswith("s")
    assert tab.column("Writers", "Last transaction") == [str(2**62 + 4)]
    tab.click("Measure")
    tab.shows("The newest is 2020-01-01T00:00:00Z")
    tab.check_accessibility()


def test_records_keep_the_order_of_columns_and_the_scale_of_decimals(tab: Tab, node: Node) -> None:
    node.call(
        "collections",
        name="prices",
        vectors=PLANE,
        primaryKey=["day"],
        columns=["day", "price", "2024", "v"],
        attributes={"day": "date", "price": "decimal(20,8)", "2024": "int32"},
    )
    records = [
        {"vectors": {"v": [0, 0]}, "attributes": {"day": day, "price": price}}
        for day, price in [("2020-01-01", 11.5), ("2020-01-02", 1e-8)]
    ]
    node.call("collections/prices/records", records=records)
    tab.open("collections/prices/records")
    assert tab.page.locator("thead th").all_text_contents() == ["day", "price", "2024"]
    assert tab.column("Records", "price") == ["11.50000000", "0.00000001"]
    for _ in range(2):
        tab.page.locator("thead th button").first.click()
        tab.settle()
    assert tab.column("Records", "price") == ["0.00000001", "11.50000000"]


def test_json_colors_the_map_and_is_indented(tab: Tab, node: Node) -> None:
    node.call("collections", name="chunks", vectors=PLANE, attributes={"metadata": "json"})
    records = [
        {"id": row, "vectors": {"v": [row, 1]}, "attributes": {"metadata": {"source": source}}}
        for row, source in enumerate(["a.pdf", "b.pdf", "b.pdf", None])
    ]
    node.call("collections/chunks/records", records=records)
    tab.open("collections/chunks/map")
    expect(tab.page.get_by_label("Color by")).to_have_value("metadata.source")
    expect(tab.page.locator(".legend .clipped")).to_have_text(["b.pdf", "a.pdf", "no value"])

    tab.open("collections/chunks/records")
    tab.page.get_by_role("button", name="0", exact=True).click()
    assert tab.page.locator("dialog dd").inner_text() == '{\n  "source": "a.pdf"\n}'


def test_markup_and_odd_names_are_text(tab: Tab, node: Node) -> None:
    field, column = '<u>"v"', "<b>a name"
    node.call(
        "collections",
        name="markup",
        id="string",
        vectors={field: {**PLANE["v"], "nullable": True}},
        attributes={column: "string", "constructor": "binary"},
        comments={column: MARKUP},
    )
    records = [
        {"id": MARKUP, "vectors": {field: [1, 1]}, "attributes": {column: MARKUP}},
        {"id": "no vector"},
    ]
    node.call("collections/markup/records", records=records)
    for page in PAGES[:4]:
        tab.open(f"collections/markup/{page}?by=vector&q=0,0&color={column}")
        tab.shows(MARKUP)
        assert tab.page.locator("main :is(img, script, b, u, .problem)").count() == 0
    tab.enter("Query", "")
    tab.page.locator("canvas").hover()
    expect(tab.page.locator(".tip")).to_contain_text(MARKUP[:40])
    tab.page.locator("canvas").click()
    expect(tab.page.locator("dialog dd")).to_have_text([MARKUP, "null"])
    tab.check_accessibility()
    tab.page.keyboard.press("Escape")
    expect(tab.page.locator("canvas")).to_be_focused()


@pytest.mark.parametrize(
    ("name", "key", "ids"),
    [
        ("large", {"a": "int64"}, [2**63 - 2, 2**63 - 1]),
        ("composite", {"a": "string", "b": "int64"}, [["x/?#%", 2**53], ["x/?#%", 2**53 + 1]]),
        ("dates", {"a": "date"}, ["2026-01-01", "2026-01-02"]),
    ],
)
def test_ids_keep_every_digit(tab: Tab, name: str, key: dict[str, str], ids: list[object]) -> None:
    tab.node.call("collections", name=name, vectors=PLANE, attributes=key, primaryKey=list(key))
    tab.node.call(
        f"collections/{name}/records",
        records=[{"id": each, "vectors": {"v": [x, 0]}} for x, each in enumerate(ids)],
    )
    first, second = (json.dumps(each, separators=(",", ":")).strip('"') for each in ids)
    tab.open(f"collections/{name}/records")
    tab.click(second)
    tab.click("Find similar")
    assert tab.column("Neighbors", ", ".join(key)) == [first]
    tab.click("Show on the map")
    tab.shows("2 of 2 records")
    tab.open(f"collections/{name}/overview")
    tab.shows("primary key (2 of 2)" if len(key) > 1 else "primary key")


def test_sparse_fields_are_searched_and_mapped(tab: Tab, node: Node) -> None:
    node.call("collections", name="hybrid", vectors=PLANE, sparse={"words": {}})
    words = [{"indices": [7], "values": [1]}, {"indices": [7, 9], "values": [3, 1]}, None]
    node.call(
        "collections/hybrid/records",
        records=[
            {"id": x, "vectors": {"v": [x, 0], "words": each}} for x, each in enumerate(words)
        ],
    )
    tab.open("collections/hybrid/search?field=words&by=vector&q=7: 1")
    assert tab.column("Neighbors", "id") == ["1", "0"]
    tab.open("collections/hybrid/map?q=2")
    tab.shows("3 of 3 records")
    tab.page.get_by_label("Field").select_option("words")
    tab.shows("2 of 3 records")
    tab.shows("Record 2 has no vector in 'words'")


def test_keywords_are_marked_in_text_that_stays_text(tab: Tab, node: Node) -> None:
    node.call(
        "collections",
        name="worded",
        vectors={"v": {"dimension": 384, "metric": "cosine"}},
        attributes={"body": "string"},
        text={"body": {"analyzer": "english"}},
        properties={"embedding.v.model": "all-MiniLM-L6-v2"},
    )
    bodies = ["😀 <img src=x> Whales <b>hunt</b>", "A big sea mammal"]
    vectors = node.call("collections/worded/embed", texts=bodies)["vectors"]
    node.call(
        "collections/worded/records",
        records=[
            {"id": n, "vectors": {"v": vectors[n]}, "attributes": {"body": body}}
            for n, body in enumerate(bodies)
        ],
    )
    for by, found in [("keywords", bodies[:1]), ("hybrid", bodies)]:
        tab.open(f"collections/worded/search?by={by}&q=whale hunting")
        assert tab.column("Neighbors", "body") == found
        assert tab.page.locator("mark").all_inner_texts() == ["Whales", "hunt"]
    tab.page.get_by_label("Match").select_option("phrase")
    tab.page.get_by_label("Search by").select_option("keywords")
    tab.click("Search")
    tab.shows("0 neighbors")


def test_an_empty_collection_is_no_error_and_an_absent_one_is(tab: Tab, node: Node) -> None:
    node.call("collections", name="empty", vectors=PLANE)
    for page in PAGES:
        tab.open(f"collections/empty/{page}")
        if page == "recall":
            tab.click("Measure")
        tab.shows({"overview": "Records0", "writers": "No writers"}.get(page, "No records"))
    tab.open("collections/absent")
    tab.shows("no collection 'absent'")


def test_a_key_sees_its_collections_until_it_is_revoked(tab: Tab, tmp_path: Path) -> None:
    with running_node(tmp_path) as node:
        tab.node = node
        node.key = node.call("keys", name="admin", role="admin")["key"]
        reader = node.call("keys", name="reader", role="read", collections=["mine"])["key"]
        for name in ["mine", "theirs"]:
            node.call("collections", name=name, vectors=PLANE)
        tab.open("")
        tab.enter("API key", "mistyped")
        tab.shows("does not know that key")
        tab.check_accessibility()
        tab.enter("API key", reader)
        expect(tab.page.locator("article h2")).to_have_text(["mine"])
        for page in PAGES:
            tab.open(f"collections/mine/{page}")
            assert tab.page.get_by_role("alert").count() == 0
        tab.open("collections/theirs/records")
        tab.shows("key 'reader' has role read for mine")
        tab.open("cluster")
        tab.shows("Not with this key")
        node.call("keys/reader", "DELETE")
        tab.enter("API key", node.key)
        tab.shows("standalone")
        tab.click("Sign out")
        assert tab.page.evaluate("sessionStorage.length + localStorage.length") == 0
    tab.enter("API key", node.key)
    tab.shows("does not answer")


def test_a_cluster_shows_its_nodes_and_leaders_and_their_loss(tab: Tab, tmp_path: Path) -> None:
    def cluster(*arguments: str) -> str:
        return subprocess.check_output(
            [ROOT / "bin/cluster", *arguments, "--dir", tmp_path],
            text=True,
            env={**os.environ, "VICINAL_JAVA_OPTS": QUICK_JVM},
        )

    try:
        tab.node = Node(re.findall(r"node a: REST (\S+),", cluster("up", "--port", "0"))[0])
        tab.node.call("collections", name="points", shards=2, vectors=PLANE)
        tab.open("cluster")
        assert tab.column("Nodes", "Name") == ["a", "b", "c"]
        expect(tab.table("Shards").locator("td:nth-child(3)")).to_have_text(
            [re.compile("^[abc]$")] * 3
        )
        tab.check_accessibility()
        cluster("kill", "b")
        cluster("kill", "c")
        tab.shows("No leader")
    finally:
        cluster("down")
