"""The collection that mirrors a source table, and how it differs from that."""

import json
from collections import defaultdict
from typing import Any

from checksum_endpoint import DIMENSION, vector
from process_cluster import ProcessCluster

Row = tuple[str | None, str | None]


class Mirror:
    """Has three shards, and a record for each row, or else the chunks of each row's text."""

    def __init__(self, nodes: ProcessCluster, name: str, chunked: bool) -> None:
        self._nodes = nodes
        self._path = f"/v1/collections/{name}"
        self._chunked = chunked
        definition: dict[str, Any] = {
            "name": name,
            "shards": 3,
            "primaryKey": ["doc"],
            "vectors": {"embedding": {
                "dimension": DIMENSION, "metric": "euclidean", "nullable": not chunked}},
            "attributes": {"title": "string", "body": "string", "ends": "timestamp"},
            "properties": {"expiry.column": "ends", "expiry.after": "PT0S"},
        }
        if chunked:
            definition |= {"primaryKey": ["doc", "chunk"], "partitionKey": "doc"}
            definition["attributes"] |= {
                "doc": "int64", "chunk": "int32", "first": "int32", "last": "int32"}
            definition["properties"] |= {
                "chunking.text": "body", "chunking.start": "first", "chunking.end": "last"}
        nodes.rest("/v1/collections", definition)

    def differences(self, rows: dict[int, Row]) -> dict[int, str]:
        """Says what is wrong with each document that the table or the collection has."""
        stored = self._scan()
        if self._chunked:
            rows = {doc: row for doc, row in rows.items() if row[1] is not None}
        found = dict.fromkeys(stored.keys() - rows.keys(), "is not in the table")
        found |= dict.fromkeys(rows.keys() - stored.keys(), "is missing")
        for doc in rows.keys() & stored.keys():
            if problem := self._compare(rows[doc], stored[doc]):
                found[doc] = problem
        return found

    def _scan(self) -> dict[int, list[dict[str, Any]]]:
        records = defaultdict(list)
        request: dict[str, Any] = {"limit": 1000}
        while True:
            page = json.loads(self._nodes.rest(f"{self._path}/scan", request))
            for record in page["records"]:
                records[record["id"][0] if self._chunked else record["id"]].append(record)
            if page["complete"]:
                return records
            request["cursor"] = page["next"]

    def _compare(self, row: Row, records: list[dict[str, Any]]) -> str:
        title, text = row
        uncovered = list(text or "")
        for record in records:
            values = record["attributes"]
            part = slice(values.get("first"), values.get("last"))
            body = values.get("body")
            if values.get("title") != title:
                return f"has the title {values.get('title')!r}, not {title!r}"
            if body != (text and text[part]):
                return f"has another text: {body!r:.60}"
            if record.get("vectors", {}).get("embedding") != (body and vector(body)):
                return "has the vector of another text"
            uncovered[part] = " " * len(body or "")
        return "lacks a part of its text" if "".join(uncovered).strip() else ""
