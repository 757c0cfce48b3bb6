"""Runs trial_object_store.py in a process of its own, as its Spark needs the jars of S3A."""

import subprocess
import sys
from pathlib import Path

import pytest
from object_store import minio


@pytest.mark.slow  # Installs an S3 server and the AWS SDK, and starts another Spark.
def test_directories_loads_and_dead_letters_work_on_s3a() -> None:
    minio()  # A skip in the other process would pass for a success.
    trial = Path(__file__).with_name("trial_object_store.py")
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", trial]

    assert subprocess.call(command, timeout=1800) == 0
