"""The Python client of Vicinal, a vector database.

db = vicinal.connect("grpc://127.0.0.1:8741")  # or vicinal.local("data")
films = db.create_collection("films", frame)
films.search([0.1, 0.9], k=3, filter="year > 1950").to_pandas()
"""

from vicinal._collection import (
    BackfillEstimate,
    BackfillResult,
    Collection,
    Commit,
    Facet,
    ModelChange,
    Snapshot,
)
from vicinal._database import Database, DroppedCollection, connect
from vicinal._inference import Vector
from vicinal._local import LocalDatabase, local
from vicinal._result import Result
from vicinal._search import Match, Rerank, SearchOptions
from vicinal._sql import literal
from vicinal._tracing import tracing
from vicinal._transaction import Transaction
from vicinal._upload import WriteResult
from vicinal.errors import (
    AccessError,
    AlreadyExistsError,
    ConflictError,
    DuplicateKeyWarning,
    InvalidInputError,
    NotFoundError,
    ServerError,
    UnavailableError,
    UnknownOutcomeError,
    VicinalError,
)

__version__ = "0.4.0.dev0"

__all__ = [
    "AccessError",
    "AlreadyExistsError",
    "BackfillEstimate",
    "BackfillResult",
    "Collection",
    "Commit",
    "ConflictError",
    "Database",
    "DroppedCollection",
    "DuplicateKeyWarning",
    "Facet",
    "InvalidInputError",
    "LocalDatabase",
    "Match",
    "ModelChange",
    "NotFoundError",
    "Rerank",
    "Result",
    "SearchOptions",
    "ServerError",
    "Snapshot",
    "Transaction",
    "UnavailableError",
    "UnknownOutcomeError",
    "Vector",
    "VicinalError",
    "WriteResult",
    "connect",
    "literal",
    "local",
    "tracing",
]
