"""A table of documents in PostgreSQL, and the seeded changes that it undergoes."""

import json
from random import Random

from cdc_site.postgres import Postgres

TEXT_NAMES = ("body", "content")
PAST, FUTURE = "'2001-01-01Z'", "'2099-01-01Z'"
WORDS = ["pump", "valve", "drain", "seal", "frost", "Größe", "語彙", "filter", "it''s", "100%"]
# PostgreSQL stores a text of more than about 2 KB apart, and does not log it if it is unchanged.
LONG = 3000


class SourceTable:
    """Has the columns `doc`, `title`, a text, and the time `ends`, when a row expires."""

    def __init__(self, postgres: Postgres, name: str, random: Random) -> None:
        self.name = name
        self.text = TEXT_NAMES[0]
        self.last_doc = 0
        self._postgres = postgres
        self._random = random
        self._has_spare_column = False
        self._run(
            "CREATE TABLE {table} (doc int8 PRIMARY KEY, title text, body text, ends timestamptz)",
            "ALTER TABLE {table} ALTER body SET STORAGE EXTERNAL",
            *(self._insert() for _ in range(10)))

    def _run(self, *statements: str) -> str:
        script = "".join(f"{statement};\n" for statement in statements)
        return self._postgres.sql(script.format(table=self.name, text=self.text))

    def live_query(self) -> str:
        return f"SELECT doc, title, {self.text} AS body, ends FROM {self.name} WHERE ends > now()"

    def live_rows(self) -> dict[int, tuple[str | None, str | None]]:
        """The title and text of each row that has not expired."""
        rows = json.loads(
            self._run(f"SELECT coalesce(json_agg(live), '[]') FROM ({self.live_query()}) AS live"))
        return {row["doc"]: (row["title"], row["body"]) for row in rows}

    def edit(self, count: int) -> None:
        """Makes random changes. The last ones expire a long row, and insert `last_doc`."""
        changes = [self._insert, self._retitle, self._retitle, self._rewrite, self._delete,
                   self._change_key, self._alter_spare_column]
        self._run(
            *(self._random.choice(changes)() for _ in range(count)),
            self._insert(LONG),
            f"UPDATE {{table}} SET title = 'unchanged text' WHERE doc = {self.last_doc}",
            self._insert(LONG),
            f"UPDATE {{table}} SET ends = {PAST} WHERE doc = {self.last_doc}",
            self._insert(LONG))

    def renew(self) -> None:
        self._run(f"UPDATE {{table}} SET ends = {FUTURE} WHERE ends < now()")

    def rename_text(self) -> None:
        other = TEXT_NAMES[1 - TEXT_NAMES.index(self.text)]
        self._run(f"ALTER TABLE {{table}} RENAME {{text}} TO {other}")
        self.text = other

    def truncate(self) -> None:
        self._run("TRUNCATE {table}")

    def set_replica_identity(self, identity: str) -> None:
        self._run(f"ALTER TABLE {{table}} REPLICA IDENTITY {identity}")

    def update_again(self, doc: int) -> None:
        self._run(f"UPDATE {{table}} SET title = title WHERE doc = {doc}")

    def _insert(self, length: int | None = None) -> str:
        self.last_doc += 1
        return (f"INSERT INTO {{table}} (doc, title, {{text}}, ends)"
                f" VALUES ({self.last_doc}, {self._text(10)}, {self._text(length)}, {FUTURE})")

    def _retitle(self) -> str:
        title = self._random.choice(["NULL", self._text(10), self._text(10)])
        return f"UPDATE {{table}} SET title = {title} WHERE {self._any_row()}"

    def _rewrite(self) -> str:
        text = self._random.choice(["NULL", self._text(), f"{{text}} || {self._text(20)}"])
        return f"UPDATE {{table}} SET {{text}} = {text} WHERE {self._any_row()}"

    def _delete(self) -> str:
        return f"DELETE FROM {{table}} WHERE {self._any_row()}"

    def _change_key(self) -> str:
        """Debezium sends a delete and an insert, which has only a short text for certain."""
        row = self._any_row()
        self.last_doc += 1
        return f"UPDATE {{table}} SET doc = {self.last_doc} WHERE {row} AND length({{text}}) < 900"

    def _alter_spare_column(self) -> str:
        self._has_spare_column = not self._has_spare_column
        change = "ADD spare integer DEFAULT 1" if self._has_spare_column else "DROP spare"
        return f"ALTER TABLE {{table}} {change}"

    def _any_row(self) -> str:
        return f"doc = {self._random.randint(max(1, self.last_doc - 20), self.last_doc)}"

    def _text(self, length: int | None = None) -> str:
        """A literal of about so many characters; by default a short or a long one."""
        wanted = length or self._random.choice([100, LONG])
        text = ""
        while len(text) < wanted:
            sentence = " ".join(self._random.choices(WORDS, k=self._random.randint(2, 12)))
            text += sentence + self._random.choice([". ", ". ", ".\n\n"])
        return f"'{text}'"
