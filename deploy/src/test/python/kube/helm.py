"""Runs Helm on the chart, against no cluster but the one it is given."""

import json
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import conda_forge

ROOT = Path(__file__).resolve().parents[5]
CHART = ROOT / "deploy/helm/vicinal"
PRODUCTION = f"--values={CHART / 'values-production.yaml'}"


class HelmError(Exception):
    """What Helm printed when it failed."""


def helm(*arguments: str | Path, **values: Any) -> str:
    command = [conda_forge.program("helm", "kubernetes-helm=4.2.0"), *arguments]
    # An empty home has no kubeconfig.
    with tempfile.TemporaryDirectory() as home:
        done = subprocess.run(
            [*command, "--values=-"] if values else command,
            input=json.dumps(values), env={"HOME": home}, capture_output=True, text=True)
    if done.returncode:
        raise HelmError(done.stderr + done.stdout)
    return done.stdout
