"""The alerts and the dashboard that are shipped."""

import json
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[4]
RULES = ROOT / "deploy/helm/vicinal/monitoring/alerts.yml"
ALERTS = [rule for group in yaml.safe_load(RULES.read_text())["groups"] for rule in group["rules"]]
DASHBOARD = json.loads(RULES.with_name("dashboard.json").read_text())
CLUSTER = "books"


def interpolated(query: str) -> str:
    """As Grafana sends it, with all nodes selected."""
    for variable, value in {"$cluster": CLUSTER, "$node": ".*", "$__rate_interval": "1m"}.items():
        query = query.replace(variable, value)
    return query


QUERIES = [
    interpolated(target["expr"])
    for panel in DASHBOARD["panels"]
    for target in panel.get("targets", [])
]
EXPRESSIONS = "\n".join([*QUERIES, *(alert["expr"] for alert in ALERTS)])
