"""bin/bench backfill, whose Java program is compiled only when the command runs."""

import subprocess

from ann import page
from kernels import ROOT


def test_a_small_run_reports_the_cost_of_the_load_and_of_the_backfill(tmp_path):
    sizes = ["--rows", "20000", "--dimension", "16", "--heap", "1"]

    subprocess.run([ROOT / "bin" / "bench", "backfill", *sizes, "--out", tmp_path], check=True)

    [row] = page.rows(tmp_path, "backfill")
    assert float(row["load, CPU s"]) > 0
    assert float(row["backfill, CPU s"]) > 0
