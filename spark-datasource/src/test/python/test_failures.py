"""Writes on real executors, with nothing of ours but the one jar."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest


@pytest.mark.skipif(sys.platform != "linux", reason="the job finds its executor in /proc")
def test_a_killed_executor_leaves_nothing_of_its_attempt(jar, node, tmp_path):
    job = subprocess.run(
        [sys.executable, Path(__file__).with_name("killed_executor.py"), jar, node, tmp_path],
        env={**os.environ, "SPARK_LOCAL_IP": "127.0.0.1", "SPARK_WORKER_DIR": str(tmp_path)},
        cwd=tmp_path, capture_output=True, text=True, timeout=600)

    assert job.returncode == 0, job.stderr[-5000:]
    # The first attempt of partition 1, and the second of partition 0.
    assert json.loads(job.stdout.splitlines()[-1]) == {
        "killed": True, "rows": [[1, 3000], [2, 3000]]}
