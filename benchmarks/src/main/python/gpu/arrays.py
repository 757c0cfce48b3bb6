"""Times an exact join of two arrays on a GPU: Vicinal, PyTorch, and cuBLAS's products alone."""

import json
import statistics
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import torch

K = 10
# The peers join so many queries with all targets, and their time is scaled to all queries.
TIMED = 1 << 16
# With so many independent components, IVF must probe at least as many lists as on real SIFT.
LATENT_DIMENSION = 14
JAVA = [
    "java", "--add-modules=jdk.incubator.vector", "--enable-native-access=ALL-UNNAMED",
    "-XX:+UseParallelGC", "-XX:+UseTransparentHugePages", "-Xms24g", "-Xmx24g", "-Xmn16g",
]


def rectified(rows: int, dimension: int, seed: int) -> Any:
    """The set of that name in join_data.py, at length 1, made on the GPU."""

    def normal(count: int, width: int, start: int) -> Any:
        random = torch.Generator("cuda").manual_seed(start)
        return torch.randn(count, width, device="cuda", generator=random)

    linear = normal(rows, LATENT_DIMENSION, seed) @ normal(LATENT_DIMENSION, dimension, 0)
    return torch.nn.functional.normalize(linear.relu())


def seconds(work: Callable[[], object]) -> float:
    """The median of three runs after a first one."""
    times = []
    for _ in range(4):
        torch.cuda.synchronize()
        start = time.perf_counter()
        work()
        torch.cuda.synchronize()
        times.append(time.perf_counter() - start)
    return statistics.median(times[1:])


def peers(queries: Any, targets: Any) -> tuple[float, float]:
    """The seconds of the products alone, and with topk. The vectors are on the GPU already."""
    some, halves = queries[:TIMED].half(), targets.half()
    tile = torch.empty(8192, 1 << 15, device="cuda", dtype=torch.half)

    def products() -> None:
        for batch in some.split(tile.shape[0]):
            for part in halves.split(tile.shape[1]):
                torch.mm(batch, part.T, out=tile[: len(batch), : len(part)])

    def nearest() -> None:
        for batch in some.split(2048):
            (batch @ halves.T).topk(K)

    scale = len(queries) / len(some)
    return scale * seconds(products), scale * seconds(nearest)


def true_share(queries: Any, targets: Any, neighbors: list[list[int]]) -> float:
    """The share of some queries' neighbors that float64 confirms, up to the rounding of float32."""
    products = queries[: len(neighbors)].double() @ targets.double().T
    least = products.topk(K).values[:, -1:]
    found = products.gather(1, torch.tensor(neighbors, device="cuda"))
    return float((found >= least - 1e-6).double().mean())


def measure(java: Sequence[str], rows: int, dimension: int, folder: Path) -> dict[str, object]:
    """Runs all three on the same vectors."""
    sides = {folder / "queries": rectified(rows, dimension, 1)}
    sides[folder / "targets"] = rectified(rows, dimension, 2)
    for file, vectors in sides.items():
        vectors.cpu().numpy().tofile(file)
    queries, targets = sides.values()
    products, topk = peers(queries, targets)
    torch.cuda.empty_cache()
    program = ["io.vicinal.benchmarks.GpuJoinMeasurement", *map(str, sides), str(dimension)]
    ours = json.loads(subprocess.check_output([*java, *program]).splitlines()[-1])
    warm = statistics.median(ours["seconds"][1:])
    return {
        "dimension": dimension,
        "first_seconds": round(ours["seconds"][0], 2),
        "seconds": round(warm, 2),
        "cublas_seconds": round(products, 2),
        "pytorch_seconds": round(topk, 2),
        "of_cublas": round(warm / products, 2),
        "of_pytorch": round(warm / topk, 2),
        "share_on_gpu": ours["share_on_gpu"],
        "equals_cpu": ours["equals_cpu"],
        "true_share": true_share(queries, targets, ours["neighbors"]),
    }
