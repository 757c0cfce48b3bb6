"""The alerts and the dashboard, without a node."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from monitoring_files import ALERTS, CLUSTER, DASHBOARD, EXPRESSIONS, QUERIES, ROOT, RULES

SCENARIOS = yaml.safe_load((ROOT / "deploy/src/test/resources/alert-cases.yml").read_text())
METRIC = r"\b(?:up|(?!vicinal_cluster\b)(?:vicinal|jvm|process)_\w+)\b"

# The Prometheus of conda-forge comes without it, so bin/test cannot install it.
needs_promtool = pytest.mark.skipif(
    not shutil.which("promtool") and "CI" not in os.environ, reason="needs promtool"
)


def promtool(command: str, document: object, folder: Path) -> None:
    file = folder / "input.yml"
    file.write_text(json.dumps(document))
    subprocess.run(["promtool", command, "rules", file], check=True)


def input_series(healthy: dict[str, Any], case: dict[str, Any]) -> list[dict[str, str]]:
    found = []
    for node in "abc":
        changed = case["series"] if node in case.get("nodes", ["a"]) else {}
        for series, values in (healthy | changed).items():
            name, _, labels = series.removesuffix("}").partition("{")
            if values is not None:
                found.append({
                    "series": f'{name}{{vicinal_cluster="{CLUSTER}",instance="{node}",{labels}}}',
                    "values": values if isinstance(values, str) else f"{values}+0x200",
                })
    return found


def fired_until(time: str, *alerts: str) -> dict[str, Any]:
    return {
        "expr": 'max by (alertname) (max_over_time(ALERTS{alertstate="firing"}[7d]))',
        "eval_time": time,
        "exp_samples": [{"labels": f'{{alertname="{each}"}}', "value": 1} for each in alerts],
    }


@pytest.mark.slow
@needs_promtool
@pytest.mark.parametrize(
    ("cases", "unit", "healthy"),
    [("minutes", "m", SCENARIOS["healthy"]), ("hours", "h", {"up": 1})],
)
def test_each_alert_fires_alone_and_on_time(
    cases: str, unit: str, healthy: dict[str, Any], tmp_path: Path
) -> None:
    tests = [
        {
            "name": case["alert"],
            "interval": f"1{unit}",
            "input_series": input_series(healthy, case),
            "promql_expr_test": [
                fired_until(f"{case['after'] - 1}{unit}"),
                fired_until(f"{case['after']}{unit}", case["alert"]),
            ],
        }
        for case in SCENARIOS[cases]
    ]
    document = {"rule_files": [str(RULES)], "evaluation_interval": f"1{unit}", "tests": tests}

    promtool("test", document, tmp_path)


@pytest.mark.slow
@needs_promtool
def test_the_queries_of_the_dashboard_are_promql(tmp_path: Path) -> None:
    rules = [{"record": f"query{i}", "expr": query} for i, query in enumerate(QUERIES)]

    promtool("check", {"groups": [{"name": "dashboard", "rules": rules}]}, tmp_path)


def test_each_alert_has_a_remedy_a_case_and_a_line_in_the_manual() -> None:
    manual = (ROOT / "docs/operations/monitoring.md").read_text("utf-8")
    tested = {case["alert"] for case in SCENARIOS["minutes"] + SCENARIOS["hours"]}
    for alert in ALERTS:
        assert alert["alert"] in tested
        assert alert["labels"]["severity"] in ("warning", "critical")
        assert alert["annotations"].keys() == {"summary", "description"}
        assert f"`{alert['alert'].removeprefix('Vicinal')}`" in manual


def test_every_selector_keeps_to_one_cluster() -> None:
    assert re.findall(rf'{METRIC}(?!{{vicinal_cluster(?:!=""|="{CLUSTER}"))', EXPRESSIONS) == []


def test_every_metric_is_in_the_reference() -> None:
    """Which another test compares with what a node serves."""
    reference = (ROOT / "docs/reference/metrics.md").read_text("utf-8")
    used = set(re.findall(r"(vicinal_\w+?)(?:_bucket|_count)?{", EXPRESSIONS))

    assert used - set(re.findall(METRIC, reference)) == set()


def test_panels_have_their_own_ids_and_places() -> None:
    panels = DASHBOARD["panels"]
    cells = [
        (place["x"] + x, place["y"] + y)
        for place in (panel["gridPos"] for panel in panels)
        for x in range(place["w"])
        for y in range(place["h"])
    ]

    assert len({panel["id"] for panel in panels}) == len(panels)
    assert len(set(cells)) == len(cells)
