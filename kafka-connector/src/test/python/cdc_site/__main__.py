"""`python -m cdc_site CHECKOUT ROUNDS DIRECTORY PIPELINES SEED`, as `bin/torture site` calls it."""

import signal
import sys
import traceback
from pathlib import Path

from cdc_site.build import Build
from cdc_site.trial import run


def main(checkout: str, rounds: str, directory: str, pipelines: str, seed: str) -> int:
    # The servers are in process groups of their own, and end only if this process unwinds.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    names = list(dict.fromkeys(pipelines.split(",")))
    try:
        run(Build(Path(checkout)), Path(directory), names, int(seed), int(rounds))
    except AssertionError:
        traceback.print_exc()
        print(f"site with seed {seed}: FAILED, as said above")
        return 1
    print(f"site with seed {seed}: each collection equals its table after {rounds} rounds")
    return 0


sys.exit(main(*sys.argv[1:]))
