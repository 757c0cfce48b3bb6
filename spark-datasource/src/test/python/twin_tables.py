"""Runs the same random schema changes, writes and time travel on Iceberg and on a collection."""

import random
from collections import Counter
from collections.abc import Callable, Iterator
from types import ModuleType

from pyspark.sql import SparkSession
from pyspark.sql.types import ArrayType, DataType, MapType, StructType

NAMES = "abcde"
TYPES = ["INT", "FLOAT", "DECIMAL(5,2)", "STRING", "ARRAY<INT>", "STRUCT<a: INT, b: FLOAT>",
         "ARRAY<STRUCT<a: INT, b: INT>>", "MAP<STRING, STRUCT<a: FLOAT, b: STRING>>"]
WIDER = {"int": "BIGINT", "float": "DOUBLE", "decimal(5,2)": "DECIMAL(20,2)"}
LITERALS = {"int": "{}", "bigint": "{}0000000000L", "float": "{}.1F", "double": "{}.1D",
            "decimal(5,2)": "{}.25", "decimal(20,2)": "{}0000000000.25", "string": "'s{}'"}
COLUMNS = "id INT, v ARRAY<FLOAT>, a INT NOT NULL, b STRUCT<a: INT, b: ARRAY<STRUCT<a: FLOAT>>>"
KEYS = 12


def parts(kind: DataType, path: str = "") -> Iterator[tuple[str, DataType]]:
    """A type and all that is in it, each with the prefix of its fields, as in `b.element.`."""
    yield path, kind
    if isinstance(kind, StructType):
        for field in kind.fields:
            yield from parts(field.dataType, f"{path}{field.name}.")
    elif isinstance(kind, ArrayType):
        yield from parts(kind.elementType, f"{path}element.")
    elif isinstance(kind, MapType):
        yield from parts(kind.valueType, f"{path}value.")


class TwinTables:
    """An Iceberg table, a collection that gets its statements, and one that follows it by sync."""

    def __init__(self, spark: SparkSession, module: ModuleType, seed: int) -> None:
        self.spark, self.module, self.chance = spark, module, random.Random(seed)
        self.iceberg = f"ice.twins.t{seed}"
        self.twin, self.follower = f"vec.twin_{seed}", f"vec.follower_{seed}"
        self.key, self.vector = "id", "v"
        self.snapshots: list[int] = []
        self.history = [f"VICINAL_SEED={seed}"]
        self.counts: Counter[str] = Counter()
        spark.sql(f"CREATE TABLE {self.iceberg} ({COLUMNS}) USING iceberg")
        dimension = "TBLPROPERTIES ('vector.v.dimension' = '1', 'shards' = '2')"
        spark.sql(f"CREATE TABLE {self.twin} ({COLUMNS}) {dimension}")

    def run(self, steps: int) -> Counter[str]:
        """Takes each kind of step once before it takes any again. Returns how often each ran."""
        kinds: list[Callable[[], None]] = [
            self.add, self.drop, self.rename, self.widen, self.merge, self.add, self.move,
            self.rename, self.drop_not_null, self.delete, self.merge, self.travel, self.flush,
        ]
        self.merge()
        for step in range(steps):
            if step % len(kinds) == 0:
                self.chance.shuffle(kinds)
            kinds[step % len(kinds)]()
        self.merge()
        self.travel()
        return self.counts

    def both(self, kind: str, statement: str) -> None:
        self.history.append(statement)
        self.counts[kind] += 1
        for table in (self.iceberg, self.twin):
            self.spark.sql(statement.replace("$", table))
        self.compare(self.iceberg, self.twin)

    def compare(self, expected: str, *found: str) -> None:
        wanted = self.content(expected)
        for table in found:
            self.counts["comparisons"] += 1
            assert self.content(table) == wanted, "\n".join([*self.history, table])

    def content(self, table: str) -> tuple[object, list[str]]:
        rows = self.spark.sql(f"SELECT * FROM {table}")
        return rows.dtypes, sorted(map(repr, rows.collect()))

    def schema(self) -> StructType:
        return self.spark.table(self.iceberg).schema

    def struct(self) -> tuple[str, list[str]]:
        """The table or one of its structs: the prefix of its fields, and their names."""
        return self.chance.choice([
            (path, kind.names) for path, kind in parts(self.schema())
            if isinstance(kind, StructType)
        ])

    def free_name(self, taken: list[str]) -> str:
        """One of a few, so that the names of dropped and renamed fields come back."""
        free = [name for name in NAMES if name not in taken]
        return self.chance.choice(free) if free else f"n{len(self.history)}"

    def position(self, others: list[str]) -> str:
        return self.chance.choice(["FIRST", *(f"AFTER {name}" for name in others)])

    def add(self) -> None:
        path, names = self.struct()
        column = f"{path}{self.free_name(names)} {self.chance.choice(TYPES)}"
        self.both("add", f"ALTER TABLE $ ADD COLUMN {column} {self.position(names)}")

    def drop(self) -> None:
        path, names = self.struct()
        allowed = [name for name in names if path or name not in (self.key, self.vector)]
        if len(allowed) > 1:
            self.both("drop", f"ALTER TABLE $ DROP COLUMN {path}{self.chance.choice(allowed)}")

    def rename(self) -> None:
        path, names = self.struct()
        former, name = path + self.chance.choice(names), self.free_name(names)
        self.key = name if former == self.key else self.key
        self.vector = name if former == self.vector else self.vector
        self.both("rename", f"ALTER TABLE $ RENAME COLUMN {former} TO {name}")

    def widen(self) -> None:
        narrow = [(path[:-1], WIDER[kind.simpleString()]) for path, kind in parts(self.schema())
                  if kind.simpleString() in WIDER]
        if narrow:
            path, wider = self.chance.choice(narrow)
            self.both("widen", f"ALTER TABLE $ ALTER COLUMN {path} TYPE {wider}")

    def move(self) -> None:
        path, names = self.struct()
        name = self.chance.choice(names)
        place = self.position([other for other in names if other != name])
        self.both("move", f"ALTER TABLE $ ALTER COLUMN {path}{name} {place}")

    def drop_not_null(self) -> None:
        for field in self.schema().fields:
            if not field.nullable:
                self.both("drop not null", f"ALTER TABLE $ ALTER COLUMN {field.name} DROP NOT NULL")

    def value(self, kind: DataType, nullable: bool = True) -> str:
        if nullable and self.chance.random() < 0.15:
            return f"CAST(NULL AS {kind.simpleString()})"
        if isinstance(kind, StructType):
            fields = (f"'{field.name}', {self.value(field.dataType)}" for field in kind.fields)
            return f"named_struct({', '.join(fields)})"
        if isinstance(kind, ArrayType):
            return f"array({self.value(kind.elementType)}, {self.value(kind.elementType)})"
        if isinstance(kind, MapType):
            return f"map('k', {self.value(kind.valueType)})"
        literal = LITERALS[kind.simpleString()].format(self.chance.randrange(1, 999))
        return f"CAST({literal} AS {kind.simpleString()})"

    def row(self, schema: StructType, key: int) -> str:
        values = {field.name: self.value(field.dataType, field.nullable) for field in schema.fields}
        # A vector field rounds to float32, which holds these.
        values |= {self.key: str(key), self.vector: f"array({self.chance.randrange(1, 99)}.5F)"}
        return f"({', '.join(values.values())})"

    def merge(self) -> None:
        """Writes rows, syncs, and makes a snapshot of each table."""
        schema = self.schema()
        rows = ", ".join(self.row(schema, key) for key in self.chance.sample(range(KEYS), 4))
        self.both("merge", f"""
            MERGE INTO $ t USING (SELECT * FROM VALUES {rows} AS r({", ".join(schema.names)})) s
            ON t.{self.key} = s.{self.key}
            WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *""")
        synced = self.module.sync(self.spark, self.iceberg, self.follower)
        assert synced.action == ("update" if self.snapshots else "load"), (synced, self.history)
        self.compare(self.iceberg, self.follower)
        self.snapshots.append(synced.version)
        for table in (self.twin, self.follower):
            self.call("create_snapshot", table, f"s{synced.version}")

    def delete(self) -> None:
        self.both("delete", f"DELETE FROM $ WHERE {self.key} = {self.chance.randrange(KEYS)}")

    def flush(self) -> None:
        self.call("flush", self.twin)

    def travel(self) -> None:
        snapshot = self.chance.choice(self.snapshots[:-1] or self.snapshots)
        self.counts["time travel"] += 1
        expected = f"{self.iceberg} VERSION AS OF {snapshot}"
        own = self.spark.sql(f"SELECT * FROM {expected}").columns
        for table in (self.twin, self.follower):
            found = f"{table} VERSION AS OF 's{snapshot}'"
            # A collection's snapshot also has the columns that were added later, as null.
            later = self.spark.sql(f"SELECT * FROM {found}").drop(*own)
            assert all(value is None for row in later.collect() for value in row), self.history
            self.compare(expected, f"(SELECT {', '.join(own)} FROM {found})")

    def call(self, procedure: str, *arguments: str) -> None:
        self.spark.sql(f"SELECT * FROM vicinal_call{(f'vec.system.{procedure}', *arguments)}")
