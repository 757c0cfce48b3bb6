"""MinIO from conda-forge on a loopback port, and what Spark needs to reach it through S3A."""

import os
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import conda_forge
from maven import maven_jars
from processes import ROOT
from pyarrow.fs import AwsStandardS3RetryStrategy, S3FileSystem

INSTALLED = ROOT / "target/object-store"
# For the Hadoop in the pyspark of bin/test-requirements.txt.
S3A = (
    "org.apache.hadoop:hadoop-aws:3.5.0",
    "software.amazon.awssdk:bundle:2.35.4",
    "software.amazon.s3.analyticsaccelerator:analyticsaccelerator-s3:1.3.1",
)
# A client without keys or a region would ask the cloud's metadata service for them.
KEY, SECRET, REGION = "test-key", "test-secret", "us-east-1"


@dataclass(frozen=True)
class ObjectStore:
    endpoint: str

    def client(self) -> S3FileSystem:
        return S3FileSystem(
            access_key=KEY, secret_key=SECRET, region=REGION, endpoint_override=self.endpoint,
            allow_bucket_creation=True, retry_strategy=AwsStandardS3RetryStrategy(10))

    def hadoop_options(self) -> dict[str, str]:
        return {
            "fs.s3a.endpoint": self.endpoint,
            "fs.s3a.endpoint.region": REGION,
            "fs.s3a.cross.region.access.enabled": "false",
            "fs.s3a.path.style.access": "true",
            "fs.s3a.aws.credentials.provider":
                "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider",
            "fs.s3a.access.key": KEY,
            "fs.s3a.secret.key": SECRET,
        }


def s3a_jars() -> list[Path]:
    return maven_jars(list(S3A), INSTALLED)


def minio() -> Path:
    return conda_forge.program("minio", "minio-server=2025.01.20.14.49.07")


@contextmanager
def running_store(folder: Path) -> Iterator[ObjectStore]:
    os.environ["AWS_EC2_METADATA_DISABLED"] = "true"
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    environment = {
        "HOME": str(folder), "MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": SECRET,
        "MINIO_UPDATE": "off", "MINIO_CALLHOME_ENABLE": "off", "MINIO_BROWSER": "off",
    }
    log = folder / "log"
    deadline = time.monotonic() + 300
    with log.open("w") as out, subprocess.Popen(
        [minio(), "server", "--address", address, folder / "data"],
        env=environment, stdout=out, stderr=out,
    ) as server:
        try:
            while "API:" not in log.read_text():
                assert server.poll() is None and time.monotonic() < deadline, log.read_text()
                time.sleep(0.1)
            yield ObjectStore(f"http://{address}")
        finally:
            server.kill()
