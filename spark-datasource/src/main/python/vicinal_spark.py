"""Vicinal's k-NN join and its applications, for PySpark.

The module is in the connector's jar: `--packages` makes it importable, and so does `--py-files`
with the jar beside `--jars`. It calls the JVM, so it does not work over Spark Connect.

Vectors are columns of type ARRAY<FLOAT> or ARRAY<DOUBLE>, or MLlib's vectors; ids differ from row
to row and are not null. A list of id columns is a composite key, whose ids are structs. Each join
takes these keywords, called `search`, that say which rows are the neighbours of a row:

    k              how many; 10 unless given, and 1 in `knn_join`
    metric         "cosine", "euclidean", "dot" or "manhattan"; unless given, that of the vector
                   field that the targets' column is
    where          a Column or SQL over the row `q` and its neighbour `t`, which holds before
                   neighbours are counted
    within         the greatest distance
    exact          True for the true neighbours
    ef             the width of the search of an index
    recall_target  in place of `ef`: the share of the true neighbours to find, 0.5 to 0.999;
                   1 is `exact`

`knn_join` and `match_entities` also join by BM25, if they are given a column of texts and their
targets are a collection or a directory with a text index. With vectors too, the join is hybrid.
The distance is then the negated score, and `search` has more keywords:

    operator       "any" (the default), "all" or "phrase"
    fusion         "rrf" (the default) or "weighted"
    text_weight    how much the texts count in the fusion; 1 unless given
    vector_weight  the same of the vectors
    candidates     how many targets of each ranking are fused; the larger of 100 and k unless given
    rrf_constant   60 unless given
    text_max_distance, vector_max_distance
                   the greatest distance in each ranking; that of a text is its negated BM25 score
"""

from __future__ import annotations

import functools
import inspect
import os
import warnings

from pyspark.sql import Column, DataFrame, Row, SparkSession
from pyspark.sql.streaming import StreamingQuery

__all__ = ["knn_join", "knnJoin", "near_duplicates", "match_entities", "outlier_scores",
           "knn_graph", "audit_recall", "sync", "compact_directory"]

_METRICS = {name: name.upper() for name in ("cosine", "euclidean", "dot", "manhattan")}
_METRICS.update(l2="EUCLIDEAN", l1="MANHATTAN", ip="DOT")
_MATCHES = {"candidates": "candidates", "mutual_best": "mutualBest", "one_to_one": "oneToOne"}
_SCORES = {"mean_distance": "meanDistance", "kth_distance": "kthDistance",
           "lof": "localOutlierFactor"}
_OPERATORS = {name: name.upper() for name in ("any", "all", "phrase")}
_FUSIONS = {name: name.upper() for name in ("rrf", "weighted")}
_OF_TEXTS = ("operator", "fusion", "text_weight", "vector_weight", "candidates", "rrf_constant",
             "text_max_distance", "vector_max_distance", "prefix", "fuzzy")


def _searching(function):
    """Refuses the keywords that are neither a function's own nor those of `search`."""
    own = [name for name in inspect.signature(function).parameters if name != "search"]
    known = list(dict.fromkeys(
        [*own, "k", "metric", "where", "within", "exact", "ef", "recall_target"]))
    if any(name.endswith("_text") for name in own):
        known.extend(_OF_TEXTS)

    @functools.wraps(function)
    def checked(*arguments, **keywords):
        for keyword in keywords:
            if keyword not in known:
                raise TypeError(f"{function.__name__}() has no keyword {keyword!r};"
                                f" expected one of {', '.join(known)}")
        return function(*arguments, **keywords)

    return checked


@_searching
def knn_join(queries, targets, query_vector=None, target_vector=None, *, k=1, per_group=None,
             left_outer=False, distance=None, aliases=("q", "t"), query_text=None,
             target_text=None, **search):
    """Each query with its k nearest targets: the columns of both, nearest first.

    The queries may be a stream. `target_vector` is `query_vector` unless given. `per_group` names
    a column of the targets, for each of whose values there are k neighbours; `left_outer` keeps
    a query without neighbours, once for each such value; `distance` names a column to add.
    `aliases` are the names of the two sides in `where` and in the result; with None they keep
    those that they have. `query_text` is matched with `target_text`, which is the same unless
    given.
    """
    session = queries.sparkSession
    jvm = _jvm(session)
    if aliases is not None:
        queries, targets = queries.alias(aliases[0]), targets.alias(aliases[1])
    join = jvm.io.vicinal.spark.KnnJoin.of(queries._jdf, *_given(query_vector))
    join = _with(join, targets._jdf, *_given(target_vector or query_vector))
    join = _matching(jvm, join, query_text, target_text, search)
    join = _with_clauses(jvm, join, **search)
    if per_group is not None:
        join = join.perGroup(per_group)
    if left_outer:
        join = join.leftOuter()
    if distance is not None:
        join = join.withDistance(distance)
    return DataFrame(join.k(k).join(), session)


knnJoin = knn_join


@_searching
def near_duplicates(rows, vector, *, within, id="id", **search):
    """For each row its `id`, the least id of its `cluster`, and the `size` of that.

    A cluster is what links between rows `within` a distance connect. A row that has `k` such
    links or more is searched for again.
    """
    session = rows.sparkSession
    duplicates = _applications(session).NearDuplicates.of(rows._jdf, id, vector)
    clusters = duplicates.searching(_neighborhood(session, **search)).clustersWithin(float(within))
    return DataFrame(clusters, session)


@_searching
def match_entities(left, right, left_vector=None, right_vector=None, *, left_id="id", right_id="id",
                   keep="candidates", left_text=None, right_text=None, rerank=None,
                   rerank_texts=None, **search):
    """Pairs of `left_id` and `right_id`, with their `distance`.

    `keep` is "candidates" for each left row with its neighbours, "mutual_best" for those of them
    that are the best of both their rows, or "one_to_one" to take them from the nearest on, each
    unless one of its rows is taken. `left_text` is matched with `right_text`, which is the same
    unless given.

    `rerank` is the folder of a model that scores each candidate, whose `distance` is then the
    negated score. The model reads `left_text` and `right_text`, or else `rerank_texts`, which is a
    column of both sides or a pair of columns.
    """
    session = left.sparkSession
    matching = _applications(session).EntityMatching.of(
        left._jdf, _key(left_id), *_given(left_vector))
    matching = _with(matching, right._jdf, _key(right_id), *_given(right_vector or left_vector))
    matching = _matching(_jvm(session), matching, left_text, right_text, search)
    if rerank is not None:
        texts = rerank_texts or (left_text, right_text or left_text)
        texts = (texts, texts) if isinstance(texts, str) else tuple(texts)
        if len(texts) != 2 or None in texts:
            raise ValueError(f"rerank with the texts {texts}; expected rerank_texts or left_text")
        matching = matching.rerankedBy(os.fspath(rerank), *texts)
    elif rerank_texts is not None:
        raise ValueError("rerank_texts without rerank; expected the folder of a model")
    matching = matching.searching(_neighborhood(session, **search))
    return DataFrame(getattr(matching, _chosen("keep", keep, _MATCHES))(), session)


@_searching
def outlier_scores(rows, vector, *, id="id", score="mean_distance", **search):
    """For each row its `id` and a `score`: greater for a stranger one, null without neighbours.

    `score` is the "mean_distance" or the "kth_distance" of the neighbours, or "lof", the local
    outlier factor.
    """
    session = rows.sparkSession
    scores = _applications(session).OutlierScores.of(rows._jdf, id, vector)
    scores = scores.searching(_neighborhood(session, **search))
    return DataFrame(getattr(scores, _chosen("score", score, _SCORES))(), session)


@_searching
def knn_graph(spark, table, vector, *, graph, checkpoint, every=None, **search):
    """Starts and returns a streaming query that keeps the neighbours of a collection's records.

    The collection `graph` is created unless it exists, and has the `id`, `neighbors` and
    `distances` of each record of `table`; with a new `checkpoint` all of it is replaced. The query
    looks for changes `every` so often, as in "1 minute", or else catches up once and ends.
    """
    if every is not None and not isinstance(every, str):
        raise TypeError(f"every is {every!r}; expected a text with a unit, as '1 minute'")
    triggers = _jvm(spark).org.apache.spark.sql.streaming.Trigger
    trigger = triggers.AvailableNow() if every is None else triggers.ProcessingTime(every)
    lists = _applications(spark).KnnGraph.of(spark._jsparkSession, table, vector)
    lists = lists.searching(_neighborhood(spark, **search))
    return StreamingQuery(lists.start(graph, str(checkpoint), trigger))


@_searching
def audit_recall(records, vector, *, ef, sample=1000, queries=None, query_id="id",
                 query_vector=None, **search):
    """For the width or widths `ef` the `recall` of an index, and the `least_recall` of a query.

    `records` are a collection or a directory of segments. The queries are a `sample` of `queries`,
    or else of the records, each of which looks for the others.
    """
    for keyword in ("recall_target", "exact"):
        if search.get(keyword):
            raise ValueError(f"an audit with {keyword}; expected only the widths of ef")
    widths = [ef] if isinstance(ef, int) else [int(width) for width in ef]
    session = records.sparkSession
    audit = _applications(session).RecallAudit.of(records._jdf, vector).sample(sample)
    if queries is not None:
        audit = audit.queries(queries._jdf, query_id, query_vector or vector)
    audit = audit.searching(_neighborhood(session, **search))
    return DataFrame(audit.at(widths), session)


def sync(spark: SparkSession, source: str, collection: str | os.PathLike[str],
         options: dict[str, object] | None = None, *, every: str | None = None,
         **keywords: object) -> Row | StreamingQuery:
    """Makes a collection, such as "vec.docs", equal to an Iceberg or Delta table.

    A `collection` with a slash, such as "s3a://lake/docs", is the path of an index directory.

    Returns the `action` that was taken, the `reason` of a reload, the source's `version`, and the
    counts `upserted`, `deleted`, `embedded` and `skipped`. With `every`, as in "1 minute", it syncs
    once and returns a streaming query that goes on. Keywords are `options` with underscores for
    hyphens: `primary_key`, `columns`, `embed`, `embed_into`, `embed_model`, `reload` and so on.
    With an option such as {"chunking.tokens": 200}, each row is stored as the chunks of its text.
    """
    if every is not None and not isinstance(every, str):
        raise TypeError(f"every is {every!r}; expected a text with a unit, as '1 minute'")
    job = _jvm(spark).io.vicinal.spark.TableSync.of(spark._jsparkSession, source, _text(collection))
    job = _with_options(job, options, keywords)
    if every is not None:
        return StreamingQuery(job.start(every))
    row = _row(job.run())
    if (row.reason or "").endswith("without its snapshots"):
        warnings.warn(f"{collection}: {row.reason}", stacklevel=2)
    return row


def compact_directory(spark: SparkSession, path: str | os.PathLike[str],
                      options: dict[str, object] | None = None, **keywords: object) -> Row:
    """Merges the small segments of an index directory, and those with many deleted rows.

    Returns its `version` afterwards, the counts `rewritten_segments`, `added_segments`,
    `added_bytes` and `purged_rows`, and the `segments` that it has now. Keywords are `options` with
    underscores for hyphens, such as `segment_megabytes`.
    """
    job = _jvm(spark).io.vicinal.spark.DirectoryCompaction.of(spark._jsparkSession, _text(path))
    return _row(_with_options(job, options, keywords).run())


def _text(target):
    return os.path.abspath(target) if isinstance(target, os.PathLike) else target


def _with_options(job, options, keywords):
    named = {name.replace("_", "-"): value for name, value in keywords.items()}
    for name, value in {**(options or {}), **named}.items():
        if value is not None:
            is_list = isinstance(value, (list, tuple))
            job = job.option(name, ",".join(value) if is_list else str(value))
    return job


def _row(result):
    return Row(**{name: result.get(i) for i, name in enumerate(result.schema().fieldNames())})


def _jvm(session):
    # A session of Spark Connect raises an AttributeError of its own.
    jvm = getattr(session, "_jvm", None)
    if jvm is None:
        raise RuntimeError(
            "vicinal_spark calls the driver's JVM, which a session of Spark Connect does not"
            " reach; expected a classic session, or NEAREST BY, nearestByJoin or vector_search")
    from py4j.java_gateway import JavaClass  # which a client of Spark Connect may not have

    if not isinstance(jvm.io.vicinal.spark.KnnJoin, JavaClass):
        raise RuntimeError("the driver's JVM lacks the connector; expected --jars or --packages")
    return jvm


def _applications(session):
    return _jvm(session).io.vicinal.spark.applications


def _neighborhood(session, k=10, **clauses):
    return _with_clauses(_jvm(session), _applications(session).Neighborhood.of(k), **clauses)


def _with_clauses(jvm, search, metric=None, where=None, within=None, exact=False, ef=None,
                  recall_target=None):
    """A KnnJoin or a Neighborhood, which have these calls in common."""
    if ef is not None and recall_target is not None:
        raise ValueError(f"ef is {ef} and recall_target {recall_target}; expected one of them")
    if metric is not None:
        search = search.by(jvm.io.vicinal.api.Metric.valueOf(_chosen("metric", metric, _METRICS)))
    if where is not None:
        search = search.where(where._jc if isinstance(where, Column) else where)
    if within is not None:
        search = search.within(float(within))
    if ef is not None:
        search = search.ef(ef)
    if recall_target is not None:
        search = search.recallTarget(float(recall_target))
    return search.exact() if exact else search


def _matching(jvm, join, query_text, target_text, search):
    """A KnnJoin or an EntityMatching with its texts, whose keywords are taken out of `search`."""
    given = {name: value for name in _OF_TEXTS if (value := search.pop(name, None)) is not None}
    if query_text is None:
        if given or target_text is not None:
            raise ValueError(f"{', '.join(given) or 'a text of the targets'} without a text of the"
                             " queries; expected query_text, or left_text")
        return join
    api = jvm.io.vicinal.api
    texts = jvm.io.vicinal.spark.TextMatch.of(query_text, target_text or query_text)
    operator = _chosen("operator", given.get("operator", "any"), _OPERATORS)
    texts = texts.operator(api.MatchQuery.Operator.valueOf(operator))
    if given.get("prefix"):
        texts = texts.prefix()
    if given.get("fuzzy"):
        texts = texts.fuzzy()
    if "fusion" in given:
        texts = texts.fusedBy(getattr(api.Fusion, _chosen("fusion", given["fusion"], _FUSIONS)))
    if "rrf_constant" in given:
        if given.get("fusion") == "weighted":
            raise ValueError("rrf_constant with the fusion 'weighted'; expected 'rrf'")
        texts = texts.fusedBy(api.Fusion.ReciprocalRank(given["rrf_constant"]))
    if "text_weight" in given or "vector_weight" in given:
        texts = texts.weights(float(given.get("text_weight", 1)),
                              float(given.get("vector_weight", 1)))
    if "candidates" in given:
        texts = texts.candidates(given["candidates"])
    if "text_max_distance" in given:
        texts = texts.textWithin(float(given["text_max_distance"]))
    if "vector_max_distance" in given:
        texts = texts.vectorWithin(float(given["vector_max_distance"]))
    return join.matching(texts)


def _given(column):
    return [] if column is None else [column]


def _key(columns):
    return [columns] if isinstance(columns, str) else columns


def _with(builder, *arguments):
    """Calls the method whose name is a keyword of Python."""
    return getattr(builder, "with")(*arguments)


def _chosen(keyword, value, choices):
    if value not in choices:
        raise ValueError(f"{keyword} is {value!r}; expected one of {', '.join(choices)}")
    return choices[value]
