import re
import time

import pyarrow as pa
import pytest
import vicinal
from opentelemetry import trace
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
from vicinal._tracing import current_traceparent

TRACE = "0bf92f3577b34da6a3ce929d0e0e4736"
HEADER = f"00-{TRACE}-00f067aa0ba902b7-01"


def span(flags: int) -> trace.Span:
    return trace.NonRecordingSpan(trace.SpanContext(0xABC, 0xDEF, False, trace.TraceFlags(flags)))


def test_every_kind_of_call_has_its_trace_in_the_log_of_the_node(node, db, name) -> None:
    with vicinal.tracing(HEADER):
        points = db.create_collection(name, pa.table({"id": [1], "vector": [[1.0, 0.0]]}))
        points.search([[1.0, 0.0]] * 2000, k=1)
        points.get([1])

    missing = {"DO_ACTION", "DO_PUT", "DO_EXCHANGE", "DO_GET"}
    deadline = time.monotonic() + 120
    while missing:  # A call is logged after its client has the answer.
        assert time.monotonic() < deadline, missing
        time.sleep(0.05)
        log = (node.folder / "log").read_text(errors="replace")
        missing -= set(re.findall(rf"Flight (\w+) .*, trace {TRACE}\n", log))


@pytest.mark.parametrize("flags", [0, 1])
def test_the_header_is_that_which_opentelemetry_would_send(flags: int) -> None:
    headers: dict[str, str] = {}
    with trace.use_span(span(flags)):
        TraceContextTextMapPropagator().inject(headers)
        assert current_traceparent() == headers["traceparent"]
    assert current_traceparent() is None


def test_a_given_trace_comes_first_and_ends_with_its_block() -> None:
    later_version = f"cc{HEADER[2:]}-more"
    with trace.use_span(span(1)), vicinal.tracing(later_version), vicinal.tracing(None):
        assert current_traceparent() == HEADER
    assert current_traceparent() is None


@pytest.mark.parametrize(
    "header", ["", TRACE, HEADER.upper(), f"{HEADER}-more", HEADER.replace(TRACE, "0" * 32), 7]
)
def test_a_malformed_header_is_ignored_with_a_warning(header: str, caplog) -> None:
    with vicinal.tracing(header):
        assert current_traceparent() is None
    assert f"ignoring the traceparent {header!r}" in caplog.text
