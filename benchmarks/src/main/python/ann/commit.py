"""Prints the commit that is about to be measured; bin/bench passes it on as BENCH_COMMIT."""

import pathlib
import subprocess

from ann.engines import ROOT


def of(checkout: pathlib.Path) -> str:
    """Changes to the manual do not count, since the figures go there."""
    if not (checkout / ".git").exists():
        return "unknown"

    def git(*arguments: str) -> str:
        return subprocess.check_output(["git", "-C", checkout, *arguments], text=True).strip()

    changes = git("status", "--porcelain", "--", ".", ":!docs", ":!README.md")
    return git("rev-parse", "--short=8", "HEAD") + (" with changes" if changes else "")


if __name__ == "__main__":
    print(of(ROOT))
