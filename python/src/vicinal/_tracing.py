"""The W3C trace that a call belongs to."""

import logging
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

_LOG = logging.getLogger("vicinal")
# Versions after 00 may append fields.
_TRACEPARENT = re.compile(
    r"(?:00|(?P<later>(?!00|ff)[0-9a-f]{2}))"
    r"(?P<fields>-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2})(?(later)(-.*)?)"
)
_GIVEN: ContextVar[str | None] = ContextVar("vicinal_traceparent", default=None)


@contextmanager
def tracing(traceparent: str | None) -> Iterator[None]:
    """Puts the calls of a block into a trace, whose id then appears in the logs of the nodes.

    It takes the value of a ``traceparent`` header. None changes nothing; nor does a malformed one,
    which is logged, as it may come from the application's own callers. An application with
    OpenTelemetry does not need this: calls carry its current span.
    """
    token = _GIVEN.set(_parsed(traceparent) or _GIVEN.get())
    try:
        yield
    finally:
        _GIVEN.reset(token)


def current_traceparent() -> str | None:
    if given := _GIVEN.get():
        return given
    # An application that has not imported OpenTelemetry has no span, and need not wait for it.
    current_span = getattr(sys.modules.get("opentelemetry.trace"), "get_current_span", None)
    if current_span and (span := current_span().get_span_context()).is_valid:
        return f"00-{span.trace_id:032x}-{span.span_id:016x}-{span.trace_flags:02x}"
    return None


def _parsed(traceparent: object) -> str | None:
    if isinstance(traceparent, str) and (match := _TRACEPARENT.fullmatch(traceparent.strip())):
        return f"00{match['fields']}"
    if traceparent is not None:
        expected = "a str 00-TRACE-SPAN-FLAGS in lower-case hexadecimal"
        _LOG.warning("ignoring the traceparent %r; expected %s", traceparent, expected)
    return None
