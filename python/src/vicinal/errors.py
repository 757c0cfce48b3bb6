"""Errors, with one class for each thing that a caller can do about them."""


class VicinalError(Exception):
    """The base of all errors.

    Attributes:
        code: The stable error code, as in the REST API.
        written: How many leading rows a failed write is known to have applied.
        retry_after: The seconds to wait, if the API key is over its rate limit.
    """

    code = "INTERNAL"
    written = 0
    retry_after: float | None = None

    def __init__(self, message: str, code: str | None = None) -> None:
        super().__init__(message)
        self.code = code or self.code


class InvalidInputError(VicinalError, ValueError):
    """An argument, a filter or the data is wrong. Sending it again will not help."""

    code = "INVALID_ARGUMENT"


class NotFoundError(VicinalError, LookupError):
    """There is no collection or snapshot of that name."""


class AccessError(VicinalError):
    """The API key is missing, unknown or expired, or its role does not allow the call."""


class ConflictError(VicinalError):
    """Another client came first."""


class AlreadyExistsError(ConflictError):
    """There is a collection or snapshot of that name."""

    code = "COLLECTION_EXISTS"


class UnavailableError(VicinalError, ConnectionError):
    """The node is away or overloaded. Try again later."""

    code = "UNAVAILABLE"


class UnknownOutcomeError(VicinalError):
    """A write was sent but not acknowledged. It may have happened, or may still happen."""

    code = "UNKNOWN_OUTCOME"


class ServerError(VicinalError):
    """The node failed. Its log says why."""


class DuplicateKeyWarning(UserWarning):
    """Several rows of one write have the same key, so only one of them is kept."""


_CLASSES: dict[str, type[VicinalError]] = {
    "UNKNOWN_FIELD": InvalidInputError,
    "TOO_LARGE": InvalidInputError,
    "UNKNOWN_COLLECTION": NotFoundError,
    "UNKNOWN_SNAPSHOT": NotFoundError,
    "UNKNOWN_JOB": NotFoundError,
    "UNAUTHENTICATED": AccessError,
    "FORBIDDEN": AccessError,
    "COLLECTION_EXISTS": AlreadyExistsError,
    "SNAPSHOT_EXISTS": AlreadyExistsError,
    "CONDITION_FAILED": ConflictError,
    "WRITER_REPLACED": ConflictError,
    "JOB_CANCELLED": ConflictError,
    "UNAVAILABLE": UnavailableError,
    "OVERLOADED": UnavailableError,
    "READ_ONLY": UnavailableError,
    "SHARD_FROZEN": UnavailableError,
    "STORAGE_FAILURE": UnavailableError,
    "UNKNOWN_OUTCOME": UnknownOutcomeError,
}


def from_code(code: str, message: str) -> VicinalError:
    """The error for one of the node's codes."""
    fallback = InvalidInputError if code.startswith("INVALID_") else ServerError
    return _CLASSES.get(code, fallback)(message, code)
