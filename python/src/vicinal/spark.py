"""Connects PySpark to Vicinal, with the connector's jar for its release or without any jar.

spark = vicinal.spark.configure(SparkSession.builder, "grpc://127.0.0.1:8741").getOrCreate()
spark.table("vec.films")
import vicinal_spark  # knn_join and the applications, from the jar

vicinal.spark.register(spark)  # the format "vicinal", where no jar can be installed
vicinal.spark.search(queries, "films", "embedding", uri="grpc://127.0.0.1:8741", k=10)
"""

import atexit
import os
import re
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from vicinal._address import DEFAULT_URI, Address, joined
from vicinal._homes import homes
from vicinal._inference import names
from vicinal._local import LocalDatabase
from vicinal._search import Rerank, SearchOptions
from vicinal._spark_launch import extend
from vicinal._spark_options import Location
from vicinal._sql import checked_filter
from vicinal._warnings import warn
from vicinal.errors import InvalidInputError

if TYPE_CHECKING:
    from pyspark.sql import DataFrame, SparkSession

__all__ = ["configure", "find_jar", "register", "search"]

_ARTIFACTS = {
    "3.5": ["vicinal-spark-3.5_2.12"],
    "4.0": ["vicinal-spark-4.0_2.13"],
    "4.1": ["vicinal-spark-4.1_2.13", "vicinal-spark"],
    "4.2": ["vicinal-spark-4.2_2.13", "vicinal-spark"],
    "4.3": ["vicinal-spark-4.2_2.13", "vicinal-spark"],
}
# Below a folder of jars, a release, a Maven repository and a checkout.
_FOLDERS = (
    ".",
    "repository/io/vicinal/*/*",
    "io/vicinal/*/*",
    "spark-datasource/target",
    "spark-datasource/*/target",
)
# Spark uses these, even if the program has kept no reference.
_LOCAL_CATALOGS: dict[str, LocalDatabase] = {}


def configure(
    builder: "SparkSession.Builder",
    uri: str | LocalDatabase = DEFAULT_URI,
    *,
    catalog: str = "vec",
    api_key: str | None = None,
    jar: str | os.PathLike[str] | None = None,
) -> "SparkSession.Builder":
    """Adds the connector and a catalog to the builder's settings. Call it before Spark starts.

    Args:
        uri: The address of a node, or what `vicinal.local` has returned.
        api_key: By default, the environment variable ``VICINAL_API_KEY``.
        jar: The connector, or a folder for `find_jar`.
    """
    import pyspark

    location = uri.uri if isinstance(uri, LocalDatabase) else uri
    address = joined(Address.parse_all(location))
    path = (
        Path(jar).resolve() if jar and Path(jar).is_file() else find_jar(pyspark.__version__, jar)
    )
    if (jvm := pyspark.SparkContext._jvm) and path.name not in (
        jvm.System.getProperty("spark.jars") or ""
    ):
        raise InvalidInputError(
            f"Spark's JVM has started without {path.name}, and cannot load it now; restart Python"
            " and configure the first session, or install the jar on the cluster"
        )
    extend(builder, "spark.jars", path.as_uri())
    extend(builder, "spark.submit.pyFiles", str(path))
    if pyspark.__version__.startswith("3."):
        extend(builder, "spark.sql.extensions", "io.vicinal.spark.VicinalSparkExtensions")
        for key in ("spark.driver.extraJavaOptions", "spark.executor.extraJavaOptions"):
            extend(builder, key, "--add-modules=jdk.incubator.vector", separator=" ")
    prefix = f"spark.sql.catalog.{catalog}"
    builder.config(prefix, "io.vicinal.spark.VicinalCatalog")
    builder.config(f"{prefix}.uri", "?".join([address, *location.split("?", 1)[1:]]))
    # PySpark puts the builder's settings on a command line, which other users can read.
    if isinstance(uri, LocalDatabase) and api_key is None:
        builder.config(f"{prefix}.api-key-file", str(uri._node.process.key_file))
        builder.config(f"{prefix}.api-key", "")
        _LOCAL_CATALOGS[catalog] = uri
    elif api_key is None and f"{prefix}.api-key-file" in builder._options:
        return builder
    elif secret := os.environ.get("VICINAL_API_KEY") if api_key is None else api_key:
        builder.config(f"{prefix}.api-key", secret)
        # Connectors before 0.3.0 cannot read a key from a file.
        if not re.search(r"-0\.[12]\.\d+\b", path.name):
            _start_with_key_file(builder, f"{prefix}.api-key")
    return builder


def _start_with_key_file(builder: "SparkSession.Builder", option: str) -> None:
    """Moves a key to a file as Spark starts: until then, the key or the server may be changed."""
    start = builder.getOrCreate

    def get_or_create() -> "SparkSession":
        settings = dict(builder._options)
        remote = settings.get("spark.remote") or os.environ.get("SPARK_REMOTE", "")
        # A Spark Connect server cannot read our files.
        if settings.get(option) and not remote.startswith("sc://"):
            builder.config(f"{option}-file", str(_private_file(settings[option])))
            # Also withdraws a key of spark-defaults.conf, which would win over the file.
            builder.config(option, "")
        try:
            return start()
        finally:
            builder._options.clear()
            builder._options.update(settings)

    builder.getOrCreate = get_or_create  # type: ignore[method-assign]


def _private_file(secret: str) -> Path:
    """Writes a file that only this user can read, and that goes when Python exits normally."""
    descriptor, name = tempfile.mkstemp(prefix="vicinal-key-")
    atexit.register(Path(name).unlink, missing_ok=True)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        file.write(secret)
    return Path(name)


def find_jar(spark_version: str, folder: str | os.PathLike[str] | None = None) -> Path:
    """The newest connector for a release of Spark.

    Args:
        folder: A release, a Maven repository, a built checkout or a folder of jars. By default,
            ``VICINAL_HOME``, or else the wheel ``vicinal_spark_jars``, or the folder that this
            package was installed from.
    """
    artifacts = _ARTIFACTS.get(".".join(spark_version.split(".")[:2]))
    if artifacts is None:
        raise InvalidInputError(f"Spark {spark_version}; expected one of {', '.join(_ARTIFACTS)}")
    searched = homes("vicinal_spark_jars", folder, beside_wheel=True)
    name = re.compile(
        rf"(?:{'|'.join(map(re.escape, artifacts))})-(\d+)\.(\d+)\.(\d+)"
        r"(?!.*-(?:sources|javadoc|tests)\.jar)(-.+)?\.jar"
    )
    for home in searched:
        found = [
            ([*map(int, match.group(1, 2, 3)), not match[4]], file.stat().st_mtime, file)
            for below in _FOLDERS
            for file in home.glob(f"{below}/vicinal-spark-*.jar")
            if (match := name.fullmatch(file.name))
        ]
        if found:
            return max(found)[-1]
    raise InvalidInputError(
        f"no {artifacts[0]} jar for Spark {spark_version} in {', '.join(map(str, searched))};"
        " install a release's wheel vicinal_spark_jars, build it with"
        " './mvnw package -DskipTests -Pengines', or pass its file or folder as jar="
    )


def register(spark: "SparkSession", *, api_key: str | None = None) -> bool:
    """Adds a Python data source as the format ``vicinal``, unless the jar provides that format.

    The driver and the executors need this package. Returns whether the data source was added.

    Args:
        api_key: For reads and writes whose options name no key. By default, the environment
            variable ``VICINAL_API_KEY``.
    """
    _require_python_sources()
    from vicinal import _spark_source

    is_added = _spark_source.register(spark, _key(api_key))
    if api_key and not is_added:
        raise InvalidInputError(
            "Cannot apply api_key=: the connector's jar provides the format 'vicinal'. Set the"
            " option 'api-key-file' or 'api-key' of each read and write"
        )
    if not is_added:
        warn(
            "The connector's jar provides the format 'vicinal', and ignores the options 'filter'"
            " and 'columns'. Use where() and select(), which the jar pushes down"
        )
    return is_added


def search(
    queries: "DataFrame",
    collection: str,
    query_vector: str,
    target_vector: str | None = None,
    *,
    uri: str = DEFAULT_URI,
    api_key: str | None = None,
    k: int = 10,
    filter: str | None = None,
    within: float | None = None,
    exact: bool = False,
    ef: int | None = None,
    recall_target: float | None = None,
    left_outer: bool = False,
    query_columns: Sequence[str] | None = None,
    columns: Sequence[str] | None = None,
    prefix: str = "",
    distance: str = "_distance",
    rerank: Rerank | None = None,
    query_text: str | None = None,
) -> "DataFrame":
    """Joins each query with its k nearest records. It needs neither the jar nor `register`.

    The result has the columns of the queries, those of the records, and the distance.

    Args:
        queries: A batch or streaming DataFrame.
        query_vector: Its column of floats or doubles. A vector matches nothing if it is null or
            empty, contains a null, or is zero under the cosine metric.
        target_vector: The collection's vector column, if it has several.
        uri: A node, which this process and the executors must reach.
        api_key: By default, the environment variable ``VICINAL_API_KEY``.
        filter: A condition in Vicinal's SQL, which applies before neighbors are counted.
        within: The largest distance.
        left_outer: Keeps the queries that have no neighbor.
        query_columns: The queries' columns to return. By default, all but ``query_vector``.
        columns: The collection's columns to return. By default, all but the vectors.
        prefix: Is put before the names of the collection's columns.
        distance: The name of the last column.
        rerank: A model on the node that chooses among the neighbors of each query.
        query_text: The queries' column of texts that the model scores the neighbors against. A
            query whose text is null or blank has no neighbors.
    """
    _require_python_sources()
    from vicinal._spark_search import Join, Targets

    location = Location(uri, collection, _key(api_key))
    targets = Targets.load(location, target_vector, None if columns is None else names(columns))
    options = SearchOptions(
        filter=checked_filter(filter),
        max_distance=within,
        exact=exact,
        ef=ef,
        recall_target=recall_target,
        rerank=rerank,
    )
    kept = None if query_columns is None else names(query_columns)
    join = Join(targets, k, options, left_outer, query_text)
    return join.plan(queries, query_vector, kept, prefix, distance)


def _key(api_key: str | None) -> str | None:
    return os.environ.get("VICINAL_API_KEY") if api_key is None else api_key


def _require_python_sources() -> None:
    import pyspark

    if [*map(int, pyspark.__version__.split(".")[:2])] < [4, 1]:
        raise InvalidInputError(
            f"Cannot work without the jar on PySpark {pyspark.__version__}; expected 4.1 or later."
            " Install the connector's jar, for example with configure()"
        )
