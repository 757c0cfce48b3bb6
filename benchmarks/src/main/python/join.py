"""The command bin/bench join: k-NN joins in Spark, ours and the others', of the same rows in one session."""

import dataclasses
import json
import os
import pathlib
import statistics
import sys
import time

import join_builds
import join_faiss
import join_frames
import join_growth
import join_peers
import kernels
import spark_session
from ann import clusters, commandline, engines, environment, machine, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused
from ann.results import Spread
from cluster import processes

PROG = "bin/bench join"
SEED = 1
K = 10
# The neighbours of so many queries are compared with the true ones.
CHECKED = 200
NEAREST_BY = ("SELECT q.id AS query, t.id AS target FROM {queries} q JOIN {targets} t "
              f"{{mode}} NEAREST {K} BY DISTANCE vector_l2_distance(q.v, t.v)")
# The pairs that a way is given at most, in multiples of --stock-pairs: it gets fewer queries beyond.
PAIRS = {"exact": 2_000, "approx": 10 ** 6, "segments": 10 ** 6, "faiss": 100, "faiss-flat": 100, "lsh": 1 / 5, "stock": 1}
MOST_ROUNDS, ROUNDS_SECONDS = 7, 25


def parser():
    made = commandline.Parser(
        PROG,
        f"Joins as many queries as targets with their {K} nearest, in a local session of Spark. Linux only.\n\n"
        "  exact, stock   EXACT NEAREST of two Parquet files, with the connector and without\n"
        "  approx         APPROX NEAREST over a collection whose index is built\n"
        "  segments       the same over a directory of segments, without a node\n"
        "  faiss          IndexFlat, made on the driver and searched in mapInPandas\n"
        "  faiss-flat     IndexFlat alone, without Spark\n"
        "  lsh            approxSimilarityJoin of MLlib",
        "Writes join.md, with --data join-files.md, and with --growth join-growth.md.\n\nExample: bin/bench join --rows 20000 --dimension 128 --json")
    add = made.add_argument
    add("--rows", type=commandline.numbers, default=[20_000], metavar="N,…", help="of each side; default 20000")
    add("--dimension", type=positive, default=128, metavar="N", help="default 128")
    add("--ways", type=commandline.names, default=list(PAIRS), metavar="WAY,…", help="default all")
    add("--stock-pairs", type=positive, default=20_000_000, metavar="N",
        help="beyond so many pairs the cross product gets a part of the queries, and its seconds are scaled;\n"
             "so do the other ways, at multiples of it; default 20000000")
    add("--ef", type=positive, default=32, metavar="N", help="ef of the search; default 32")
    add("--json", action="store_true", help="ends with the figures of the last size as one line of JSON")
    add("--growth", type=pathlib.Path, metavar="FILE",
        help="instead of the ways: a self-join for each of --rows, in 4 GiB of heap, of blends of the vectors\n"
             "in a .fvecs or .parquet file; it needs four and a half times the rows' bytes on disk")
    join_frames.add_options(add)
    options.add_out(add, "join.md goes")
    return made


def parse(arguments):
    settings = parser().parse_args(arguments)
    for way in settings.ways:
        if way not in PAIRS:
            raise Refused(f"--ways has '{way}'; expected some of {', '.join(PAIRS)}", 2)
    if min(settings.rows) < CHECKED:
        raise Refused(f"--rows {min(settings.rows)}; expected {CHECKED} or more", 2)
    if settings.against and not (settings.against / "bin" / "toolchain.sh").is_file():
        raise Refused(f"--against {settings.against}; expected a checkout of Vicinal", 2)
    if settings.against and (not settings.data or settings.peers or settings.kill or settings.json):
        raise Refused("--against needs --data, and goes with none of --peers, --kill and --json", 2)
    for peer in settings.peers or []:
        if peer not in join_peers.PEERS:
            raise Refused(f"--peers has '{peer}'; expected some of {', '.join(join_peers.PEERS)}", 2)
    if settings.growth and (settings.data or not settings.growth.is_file()):
        raise Refused(f"--growth {settings.growth}; expected a file of vectors, and no --data", 2)
    if sys.platform != "linux":
        raise Refused(f"this is {sys.platform}; expected Linux, whose counters of processor time are read")
    return settings


class Sides:
    """Queries and targets of one distribution, as arrays and as Parquet files."""

    def __init__(self, rows, dimension, folder):
        from ann import exact

        made, _ = clusters.vectors(2 * rows, dimension, SEED)
        self.rows, self.dimension, self.folder = rows, dimension, folder
        self.queries, self.targets = made[:rows], made[rows:]
        self.truth = exact.nearest(self.targets, self.queries[:CHECKED], "euclidean", K)
        for name, vectors in (("queries", self.queries), ("targets", self.targets)):
            spark_session.write_vectors(folder / f"{name}.parquet", vectors)

    def recall(self, pairs):
        """Of the pairs that a join has found for the queries that are checked."""
        true = {(query, target) for query in range(CHECKED) for target in self.truth[query].tolist()}
        return len(true & set(pairs)) / len(true)


class Ways:
    """Each way is a method that takes a number of queries, and returns the pairs of those that are checked."""

    def __init__(self, spark, sides, ef):
        self.spark, self.sides, self.ef = spark, sides, ef
        self.strategy = None
        for name in ("queries", "targets"):
            spark.read.parquet(str(sides.folder / f"{name}.parquet")).createOrReplaceTempView(name)

    def build(self, way):
        """What a way needs before it is measured."""
        properties = {"vector.v.dimension": str(self.sides.dimension), "vector.v.metric": "euclidean",
                      "vector.v.hnsw.ef-search": str(self.ef), "vector.v.hnsw.ef-construction": "100"}
        one_segment = {"write-tasks": "1", "write-threads": str(machine.processors()), "write-buffer-megabytes": "2048",
                       "large-directory-megabytes": "1000000"}
        directory = self.sides.folder / f"segments-{self.sides.rows}"
        if way in ("approx", "segments") and not directory.exists():
            self.spark.table("targets").write.format("vicinal").options(**properties, **one_segment).save(str(directory))
            self.spark.read.format("vicinal").load(str(directory)).createOrReplaceTempView("segments")
        if way == "approx":
            listed = ", ".join(f"'{key}' = '{value}'" for key, value in properties.items())
            self.spark.sql("DROP TABLE IF EXISTS vec.targets")
            self.spark.sql(f"CREATE TABLE vec.targets (id BIGINT, v ARRAY<FLOAT>) TBLPROPERTIES ({listed})")
            self.spark.sql(f"CALL vec.system.load('targets', '{directory}')")

    def exact(self, queries):
        return self._nearest_by(queries, "targets", "EXACT")

    def approx(self, queries):
        return self._nearest_by(queries, "vec.targets", "APPROX")

    def segments(self, queries):
        return self._nearest_by(queries, "segments", "APPROX")

    def stock(self, queries):
        self.spark.conf.set("spark.vicinal.nearestBy.enabled", "false")
        try:
            return self.exact(queries)
        finally:
            self.spark.conf.unset("spark.vicinal.nearestBy.enabled")

    def faiss(self, queries):
        import faiss

        targets = self.spark.table("targets").toArrow()
        index = faiss.IndexFlatL2(self.sides.dimension)
        index.add(targets["v"].combine_chunks().flatten().to_numpy().reshape(-1, self.sides.dimension))
        shipped = self.spark.sparkContext.broadcast((faiss.serialize_index(index), targets["id"].to_numpy()))

        def search(frames):
            import numpy
            import pandas

            own, ids = faiss.deserialize_index(shipped.value[0]), shipped.value[1]
            for frame in frames:
                _, found = own.search(numpy.stack(frame["v"]), K)
                yield pandas.DataFrame({"query": frame["id"].repeat(K).to_numpy(), "target": ids[found.reshape(-1)]})

        try:
            return self._consume(self._queries(queries).mapInPandas(search, "query BIGINT, target BIGINT"))
        finally:
            shipped.destroy()

    def faiss_flat(self, queries):
        import faiss

        index = faiss.IndexFlatL2(self.sides.dimension)
        index.add(self.sides.targets)
        _, found = index.search(self.sides.queries[:queries], K)
        return [(query, target) for query, some in enumerate(found[:CHECKED].tolist()) for target in some]

    def lsh(self, queries):
        """It joins by a distance, and is told one that nine of ten queries have all their neighbours within."""
        import numpy
        from pyspark.ml.feature import BucketedRandomProjectionLSH
        from pyspark.ml.functions import array_to_vector

        last = self.sides.targets[self.sides.truth[:, K - 1]] - self.sides.queries[:CHECKED]
        radius = float(numpy.quantile(numpy.linalg.norm(last, axis=1), 0.9))
        left, right = (side.select("id", array_to_vector("v").alias("v"))
                       for side in (self._queries(queries), self.spark.table("targets")))
        model = BucketedRandomProjectionLSH(inputCol="v", outputCol="hashes", seed=SEED, numHashTables=3,
                                            bucketLength=2 * radius / self.sides.dimension ** 0.5).fit(right)
        return self._consume(model.approxSimilarityJoin(left, right, radius).selectExpr(
            "datasetA.id AS query", "datasetB.id AS target",
            "row_number() OVER (PARTITION BY datasetA.id ORDER BY distCol) AS rank").where(f"rank <= {K}"))

    def _queries(self, count):
        """A partition for each processor, which Spark would not give so small a file."""
        queries = self.spark.table("queries")
        return (queries if count == self.sides.rows else queries.where(f"id < {count}")).repartition(machine.processors())

    def _nearest_by(self, queries, targets, mode):
        self._queries(queries).createOrReplaceTempView("asked")
        joined = self.spark.sql(NEAREST_BY.format(queries="asked", targets=targets, mode=mode))
        _, _, said = joined._jdf.queryExecution().sparkPlan().toString().partition("strategy: ")
        self.strategy = said.partition(" (")[0] or None
        return self._consume(joined)

    @staticmethod
    def _consume(joined):
        """The sum needs all rows; a WHERE would spare the join the other queries."""
        row = joined.selectExpr("sum(target)", f"collect_list(if(query < {CHECKED}, struct(query, target), NULL))").first()
        return [tuple(pair) for pair in row[1]]


def run(ways, way, queries, meters):
    """The median of some rounds, after one with a fiftieth of the queries that warms up."""
    rows = ways.sides.rows
    join = getattr(ways, way.replace("-", "_"))
    ways.strategy = None
    ways.build(way)
    join(queries // 50)
    ways.spark._jvm.System.gc()
    meters.forget_peak()
    rounds = []
    while len(rounds) < MOST_ROUNDS and sum(seconds for seconds, _ in rounds) < ROUNDS_SECONDS:
        begun, used = time.monotonic(), meters.cpu_seconds()
        found = join(queries)
        rounds.append((time.monotonic() - begun, meters.cpu_seconds() - used))
    seconds, cpu_seconds = (statistics.median(values) * rows / queries for values in zip(*rounds))
    return {"queries": queries, "rounds": len(rounds), "seconds": seconds, "cpu_seconds": cpu_seconds,
            "first_seconds": rounds[0][0] * rows / queries, "peak_memory_bytes": meters.peak_bytes(),
            "recall": ways.sides.recall(found), "strategy": ways.strategy}


def measure(settings, connector, folder):
    """By the number of rows and by way."""
    os.environ["VICINAL__SEARCH__CACHE"] = "none"
    os.environ.setdefault("VICINAL_JAVA_OPTS", f"-Xmx{1024 + max(settings.rows) * settings.dimension * 8 // 2 ** 20}m")
    found = {rows: {} for rows in settings.rows}
    with processes.cluster(1, folder) as (node,), spark_session.session(connector, machine.processors(), folder, {
            "spark.sql.catalog.vec": "io.vicinal.spark.VicinalCatalog",
            "spark.sql.catalog.vec.uri": f"grpc://127.0.0.1:{node.flight}",
            "spark.sql.catalog.vec.request-timeout-seconds": "3600",
            "spark.sql.shuffle.partitions": str(2 * machine.processors())}) as spark:
        jvm = spark_session.process(spark).pid
        involved = {"approx": [jvm, node.process.pid], "faiss": [jvm, os.getpid()], "faiss-flat": [os.getpid()]}
        for rows in settings.rows:
            ways = Ways(spark, Sides(rows, settings.dimension, folder), settings.ef)
            for way in settings.ways:
                queries = min(rows, int(settings.stock_pairs * PAIRS[way] / rows))
                if queries < CHECKED:
                    say(f"{rows:,} rows, {way}: left out, for it would get {queries} queries; --stock-pairs gives it more")
                    continue
                meters = processes.Meters(involved.get(way, [jvm]), with_children=[jvm] if way == "faiss" else [])
                result = found[rows][way] = run(ways, way, queries, meters)
                say(f"{rows:,} rows, {way}: {result['seconds']:.2f} s, {result['cpu_seconds']:.2f} s of processors")
            if all(found[rows].get(way, {}).get("queries") == rows for way in ("exact", "faiss-flat")):
                found[rows]["exact"]["to_faiss"] = dataclasses.asdict(join_faiss.pairs_per_cpu_second(
                    (lambda: ways.exact(rows), processes.Meters([jvm], [])),
                    (lambda: ways.faiss_flat(rows), processes.Meters([os.getpid()], []))))
    return found


def summary(rows, dimension, found):
    """The figures of one size; null for those of a way that did not run."""

    def of(way, key):
        return found.get(way, {}).get(key)

    def ratio(slower, faster, key):
        return of(slower, key) / of(faster, key) if slower in found and faster in found else None

    return {"rows": rows, "dimension": dimension,
            **{f"{way}_seconds": of(way, "seconds") for way in ("exact", "approx", "stock", "faiss")},
            "exact_speedup_over_stock": ratio("stock", "exact", "seconds"),
            "exact_pairs_per_cpu_second_to_faiss": ratio("faiss-flat", "exact", "cpu_seconds"),
            "approx_speedup_over_exact": ratio("exact", "approx", "seconds"),
            "approx_recall": of("approx", "recall"), "peak_memory_bytes": of("exact", "peak_memory_bytes"), "ways": found}


def lines(found):
    ratios = [f"* {rows:,} rows: {tables.spread(Spread(**ways['exact']['to_faiss']))}"
              for rows, ways in found.items() if "to_faiss" in ways.get("exact", {})]
    in_turns = ["", "Pairs a CPU second of `exact`, to those of `faiss-flat`, in turns:", "", *ratios] if ratios else []
    return tables.table(
        ["rows of each side", "way", "strategy", "queries run", "seconds", "first round", "CPU, s", "peak, MiB", "recall"],
        [[f"{rows:,}", way, one["strategy"] or "–", "all" if one["queries"] == rows else f"{one['queries']:,}",
          *(tables.number(one[key], ",.2f") for key in ("seconds", "first_seconds", "cpu_seconds")),
          tables.number(one["peak_memory_bytes"], unit=2 ** 20), f"{one['recall']:.3f}"]
         for rows, ways in found.items() for way, one in ways.items()]) + in_turns


def main():
    settings = parse(sys.argv[1:])
    environment.enter("join")
    for distribution in ("pyarrow", "pandas", "pyspark", "faiss-cpu"):
        environment.install(distribution)
    connector = spark_session.jar()
    if settings.against:
        return join_builds.main(settings, connector)
    command = commandline.command(parser(), settings, [*options.PLACES, "json"])
    if settings.growth:
        command = command.replace(str(settings.growth), settings.growth.name)
        return join_growth.main(settings, connector, command)
    if settings.data:
        return join_frames.main(settings, connector, command)
    engines.Vicinal().prepare()
    found = measure(settings, connector, kernels.WORK / "join")
    words = (f"Vectors of {settings.dimension} components, k = {K}. The seconds of a way that ran a part of the queries are "
             "scaled to all.")
    page.write(settings.out, "join", words, lines(found), command)
    if settings.json:
        print(json.dumps(summary(settings.rows[-1], settings.dimension, found[settings.rows[-1]])))


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
