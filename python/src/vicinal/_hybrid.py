"""Turns the queries of a hybrid search into the keys of its request."""

from collections.abc import Mapping
from functools import cached_property

from vicinal import _json
from vicinal._connection import Connection
from vicinal._definition import Definition
from vicinal._embedding import FieldModel
from vicinal._search import Match, Query, match_options, query_keys
from vicinal.errors import InvalidInputError


class HybridSearch:
    """The queries of one call."""

    def __init__(self, connection: Connection, collection: str) -> None:
        self._connection = connection
        self._collection = collection
        self._models: list[FieldModel] = []

    def query_keys(
        self,
        queries: str | Match | Mapping[str, Query],
        weights: Mapping[str, float],
        max_distance: float | Mapping[str, float] | None,
    ) -> dict[str, object]:
        """The key ``branches``, or the keys of one text."""
        columns = list(queries) if isinstance(queries, Mapping) else []
        distances = max_distance if isinstance(max_distance, Mapping) else {}
        limit = None if isinstance(max_distance, Mapping) else max_distance
        for option, values in (("weights", weights), ("max_distance", distances)):
            if not values.keys() <= set(columns):
                expected = f"of {columns}" if columns else "them with a query for each column"
                raise InvalidInputError(f"{option} of {list(values)}; expected {expected}")
        if not isinstance(queries, Mapping) or not queries:
            return {**_text_keys(queries), "vectorMaxDistance": limit}
        if limit is not None:
            raise InvalidInputError(
                f"max_distance {limit!r} for the columns {columns}, whose distances differ;"
                f" expected a dict, as in {{{columns[-1]!r}: {limit!r}}}"
            )
        branches = [
            {
                "field": column,
                **query_keys(self._resolved(column, query)),
                "weight": weights.get(column, 1),
                "maxDistance": distances.get(column),
            }
            for column, query in queries.items()
        ]
        return {"branches": [_json.request(branch) for branch in branches]}

    def require_same_models(self) -> None:
        """Call it after the search, which is wrong if a column got another model meanwhile."""
        for model in self._models:
            model.require_unchanged()

    @cached_property
    def _definition(self) -> Definition:
        return Definition.fetch(self._connection, self._collection)

    def _resolved(self, column: str, query: Query) -> Query:
        """A text is matched in a column with a text index, and embedded for any other."""
        if not isinstance(query, str):
            return query
        if f"text.{column}.analyzer" in self._definition.properties:
            return Match(query)
        self._models.append(FieldModel(self._connection, self._collection, column))
        return self._models[-1].embed([query])[0]


def _text_keys(query: object) -> dict[str, object]:
    if isinstance(query, str):
        return {"text": query}
    if not isinstance(query, Match):
        raise InvalidInputError(
            f"the query {query!r:.40}; expected a text, a Match, or a dict with a query for each"
            " of several columns"
        )
    return {"text": query.text, **match_options(query)}
