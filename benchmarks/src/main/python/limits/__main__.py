"""The command line of bin/bench limits."""

import os
import re
import sys

import kernels
from ann import commandline, environment, options, page, tables
from ann.commandline import positive, say
from ann.errors import Refused

from cluster import processes

PROG = "bin/bench limits"
HEADS = ["input", "outcome", "CPU, s", "slowest /livez, s"]


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Sends a node of its own the worst requests that the limits allow, and those beyond. Fails"
        " unless each is served, or refused within 2 CPU seconds, and /livez answers throughout.",
        "Writes limits.md.",
    )
    add = made.add_argument
    add("--heap", type=positive, default=512, metavar="MIB", help="of the node; default 512")
    add("--only", default="", metavar="REGEX", help="the inputs whose names match")
    options.add_out(add, "limits.md goes")
    return made


def measure(only: str) -> tuple[list[list[str]], list[str]]:
    """The rows of the table, and what failed."""
    from limits import clients, inputs, trial  # They need the virtual environment.

    results = []
    with processes.cluster(1, kernels.WORK / "limits") as (node,):
        client = clients.Clients(node.rest, node.flight)
        inputs.prepare(client)
        trial.await_rest(node)
        for each in inputs.every(client):
            if re.search(only, each.name):
                results.append(trial.run(node, each))
                say("; ".join(results[-1].cells()))
        failures = [result.name for result in results if not result.passed()]
        if "OutOfMemory" in node.log.read_text(encoding="utf-8"):
            failures.append(f"the node ran out of memory; see {node.log}")
    return [result.cells() for result in results], failures


def main() -> None:
    settings = parser().parse_args()
    environment.enter("limits")
    environment.install("pyarrow")
    # A compiler thread that ended would take its counter with it.
    os.environ["VICINAL_JAVA_OPTS"] = f"-Xmx{settings.heap}m -XX:-UseDynamicNumberOfCompilerThreads"
    rows, failures = measure(settings.only)
    table = tables.table(HEADS, rows)
    words = f"A standalone node with {settings.heap} MiB of heap. CPU is without the JIT compilers."
    command = commandline.command(parser(), settings, options.PLACES)
    page.write(settings.out, "limits", words, table, command)
    if failures:
        raise Refused("failed: " + "; ".join(failures))


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
