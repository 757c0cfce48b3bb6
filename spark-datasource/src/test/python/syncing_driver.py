"""A driver that `bin/torture documents` kills.

`syncing_driver.py NODE COLLECTION MODEL FILE` merges a file of documents into a Delta table and
syncs that, again and again.
"""

import sys
import tempfile
from pathlib import Path

from lakes import KINDS, start_with_lakes
from processes import ROOT
from py4j.protocol import Py4JJavaError

COLUMNS = "doc STRING, revision BIGINT, body STRING"


def main(node: str, collection: str, model: str, file: str) -> None:
    source = Path(file)
    folder = Path(tempfile.mkdtemp(dir=source.parent))
    built = ROOT / "embedding/target"
    embedder = [*built.glob("vicinal-embedding-*.jar"), *built.glob("lib/*.jar")]
    spark = start_with_lakes(node, folder, folder / "iceberg", more=embedder)
    table = f"delta.`{source}.delta`"
    spark.sql(f"CREATE TABLE IF NOT EXISTS {table} ({COLUMNS}) USING {KINDS['delta_cow']}")
    while True:
        (folder / "present").write_bytes(source.read_bytes())
        spark.read.json(str(folder / "present"), COLUMNS).createOrReplaceTempView("present")
        spark.sql(f"""
            MERGE INTO {table} old USING present ON old.doc = present.doc
            WHEN MATCHED AND old.revision < present.revision THEN UPDATE SET *
            WHEN NOT MATCHED THEN INSERT *
            WHEN NOT MATCHED BY SOURCE THEN DELETE""")
        sync = f"CALL vec.system.sync('{table}', '{collection}', map('embed-model', '{model}'))"
        try:
            print(spark.sql(sync).first(), flush=True)
        except Py4JJavaError as failure:
            # A sync may fail with its node. If none succeeds any more, the trial times out.
            print(failure, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
