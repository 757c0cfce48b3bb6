"""Measures joins on a GPU, in a built checkout. Needs PyTorch for CUDA, PySpark and pyarrow."""

import argparse
import tempfile
from pathlib import Path

from gpu import arrays, spark

ROOT = Path(__file__).resolve().parents[5]


def jar(module: str, name: str) -> Path:
    found = sorted((ROOT / module / "target").glob(f"vicinal-{name}-*[0-9T].jar"))
    if not found:
        raise SystemExit(f"{module} has no jar; run ./mvnw package -DskipTests")
    return found[0]


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m gpu", description=__doc__)
    parser.add_argument("join", choices=["arrays", "spark", "duplicates"])
    parser.add_argument("--rows", type=int, default=1 << 20, help="of each side")
    parser.add_argument("--dimension", type=int, default=384)
    options = parser.parse_args()
    rows, dimension = options.rows, options.dimension
    jars = [jar("spark-datasource", "spark"), jar("gpu", "gpu")]
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        if options.join == "arrays":
            built = ROOT / "benchmarks/target"
            path = f"{built}/classes:{jars[1]}:" + (built / "classpath.txt").read_text("utf-8")
            print(arrays.measure([*arrays.JAVA, "-cp", path], rows, dimension, folder))
            return
        first, second = (arrays.rectified(rows, dimension, seed).cpu().numpy() for seed in (1, 2))
        if options.join == "spark":
            print(spark.measure(jars, first, second, folder))
        else:
            print(spark.duplicates(jars, first, folder))


main()
