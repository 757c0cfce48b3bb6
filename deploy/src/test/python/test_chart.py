"""What the chart renders, and which values it refuses."""

import base64
import json
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from kube.helm import CHART, PRODUCTION, ROOT, HelmError, helm

STORE = {"backups": {"s3": {"uri": "s3://backups/books"}}}
# Generating keys takes most of a rendering's time.
OWN_TLS = "--set=tls.existingSecret=own"
Objects = dict[str, Any]


def render(*arguments: str, **values: Any) -> Objects:
    """By kind, and by what follows the release's name."""
    text = helm("template", "books", CHART, "--namespace=shop", *arguments, **values)
    return {
        each["kind"] + each["metadata"]["name"].removeprefix("books-vicinal"): each
        for each in yaml.safe_load_all(text)}


@pytest.fixture(scope="module")
def default() -> Objects:
    return render()


@pytest.fixture(scope="module")
def production() -> Objects:
    return render(PRODUCTION, config=STORE)


def templates(production: Objects) -> list[Any]:
    return [
        production["VicinalCluster"]["spec"]["statefulSet"]["template"],
        production["Deployment-operator"]["spec"]["template"],
        production["CronJob-backup"]["spec"]["jobTemplate"]["spec"]["template"]]


def test_the_generated_certificate_is_for_every_member(default: Objects, tmp_path: Path) -> None:
    for name, content in default["Secret-tls"]["data"].items():
        (tmp_path / name).write_bytes(base64.b64decode(content))
    variables = default["StatefulSet"]["spec"]["template"]["spec"]["containers"][0]["env"]
    (members,) = (each["value"] for each in variables if each["name"].endswith("MEMBERS"))
    hosts = re.findall("=(.*?):8742", members)

    assert hosts == [f"books-vicinal-{n}.books-vicinal-peers.shop.svc.cluster.local" for n in "012"]
    assert default["Service-peers"]["spec"]["publishNotReadyAddresses"]
    for host in [*hosts, "books-vicinal.shop.svc", "localhost"]:
        verify = ["openssl", "verify", "-CAfile", "ca.crt", "-verify_hostname", host, "tls.crt"]
        subprocess.run(verify, cwd=tmp_path, check=True)


def test_the_node_accepts_the_configuration(production: Objects, tmp_path: Path) -> None:
    file = tmp_path / "node.yaml"
    file.write_text(templates(production)[0]["metadata"]["annotations"]["vicinal.io/config"])

    command = [ROOT / "bin/vicinal", "config", "print", "--effective", "--config", file]
    effective = subprocess.check_output(command, text=True)
    assert "s3://backups/books" in effective
    assert "mode: auto\n    split-min-shards: 2\n    split-size: " in file.read_text()


@pytest.mark.parametrize(("arguments", "sizes"), [
    ([], ["2GiB"]),
    (["--set=config.cluster.balance.split-size=none"], ["none"]),
    (["--set=config.cluster.balance=null"], []),
    (["--is-upgrade"], []),
    (["--is-upgrade", "--set=config.cluster.balance.split-size=4GiB"], ["4GiB"]),
])
def test_only_a_new_cluster_splits_by_default(arguments: list[str], sizes: list[str]) -> None:
    pod = render(OWN_TLS, *arguments)["StatefulSet"]["spec"]["template"]
    config = pod["metadata"]["annotations"]["vicinal.io/config"]

    assert re.findall("split-size: (.*)", config) == sizes


def test_the_replacement_of_lost_replicas_can_be_configured() -> None:
    pod = render("--set=config.cluster.replacement.after=2h")["StatefulSet"]["spec"]["template"]
    cluster = yaml.safe_load(pod["metadata"]["annotations"]["vicinal.io/config"])["cluster"]

    assert (cluster["name"], cluster["replacement"]) == ("books-vicinal", {"after": "2h"})


def test_services_and_the_disruption_budget_select_only_nodes(production: Objects) -> None:
    for selector in (
        production["Service"]["spec"]["selector"],
        production["Service-peers"]["spec"]["selector"],
        production["PodDisruptionBudget"]["spec"]["selector"]["matchLabels"],
    ):
        labels = (template["metadata"]["labels"] for template in templates(production))
        assert [selector.items() <= each.items() for each in labels] == [True, False, False]


def test_every_pod_is_unprivileged_and_has_its_volumes(production: Objects) -> None:
    for pod in (template["spec"] for template in templates(production)):
        (container,) = pod["containers"]
        assert pod["securityContext"]["runAsNonRoot"]
        assert container["securityContext"]["readOnlyRootFilesystem"]
        mounted = {mount["name"] for mount in container["volumeMounts"]}
        assert mounted - {"data"} == {volume["name"] for volume in pod["volumes"]}


def test_on_openshift_no_pod_chooses_its_ids() -> None:
    rendered = render(PRODUCTION, f"--values={CHART}/values-openshift.yaml", config=STORE)

    for template in templates(rendered):
        context = template["spec"]["securityContext"]
        assert context.keys() == {"runAsNonRoot", "fsGroupChangePolicy", "seccompProfile"}


def test_scaling_with_the_operator_changes_one_number(production: Objects) -> None:
    scaled = render(PRODUCTION, config=STORE, nodes=5)

    assert scaled["VicinalCluster"]["spec"]["nodes"] == 5
    scaled["VicinalCluster"]["spec"]["nodes"] = 3
    assert scaled == production
    assert "StatefulSet" not in scaled


@pytest.mark.parametrize("values", [{"nodes": 5}, {"encryption": {"existingSecret": "key"}}])
def test_an_unsafe_change_touches_an_immutable_field(default: Objects, values: Any) -> None:
    before, after = (each["StatefulSet"]["spec"] for each in (default, render(OWN_TLS, **values)))

    assert before["volumeClaimTemplates"] != after["volumeClaimTemplates"]


def test_monitoring_is_for_this_cluster(production: Objects) -> None:
    monitor = production["ServiceMonitor"]["spec"]
    rules = [r for group in production["PrometheusRule"]["spec"]["groups"] for r in group["rules"]]
    dashboard = production["ConfigMap-dashboard"]["data"]["vicinal.json"]

    assert monitor["selector"]["matchLabels"] == production["Service-peers"]["metadata"]["labels"]
    assert monitor["endpoints"][0]["relabelings"][-1]["replacement"] == "shop/books-vicinal"
    assert {'vicinal_cluster="shop/books-vicinal"' in rule["expr"] for rule in rules} == {True}
    assert json.loads(dashboard) == json.loads((CHART / "monitoring/dashboard.json").read_bytes())


def test_a_directory_may_be_on_a_volume_of_its_own() -> None:
    volume, mount = {"name": "audit", "emptyDir": {}}, {"name": "audit", "mountPath": "/audit/"}
    config = {"audit": {"directory": "/audit"}}

    objects = render(OWN_TLS, config=config, extraVolumes=[volume], extraVolumeMounts=[mount])

    template = objects["StatefulSet"]["spec"]["template"]
    assert "directory: /audit" in template["metadata"]["annotations"]["vicinal.io/config"]


def test_accepts_equal_quantities_in_other_units_and_a_schedule_with_names() -> None:
    resources = {"limits": {"cpu": 0.5, "memory": 2**31, "ephemeral-storage": "1Gi"}}
    backups = {"schedule": "*/30 1,13 ? JAN-jun MON"}

    objects = render(OWN_TLS, config=STORE, resources=resources, backups=backups)

    assert objects["CronJob-backup"]["spec"]["schedule"] == backups["schedule"]


@pytest.mark.parametrize(("values", "message"), [
    ("nodes=2", "survives no failure"),
    ("nodes=1,operator.enabled=true", "standalone node cannot be scaled"),
    ("replicationFactor=5", "expected at most nodes, which is 3"),
    ("replicaCount=5", "replicaCount"),
    ("resources.limits=null", "expected resources.limits.memory"),
    ("config.data.directory=/tmp", "config.data.directory is the chart's to set"),
    ("config.cluster.members=a", "config.cluster.members is the chart's to set"),
    ("config.tls.client-authorities=ca.pem", "would lock out the probes"),
    ("config.log.levle=debug", "config.log.levle is no option"),
    ("config.backups.s3.url=s3://b", "config.backups.s3.url is no option"),
    ("config.audit.directory=/var/lib/vicinal-audit", "which is on no volume"),
    ("backups.schedule=@daily", "expected config.backups.s3.uri"),
    ("resources.limits.memory=2G", "limits.memory is 2G, below resources.requests.memory of 2Gi"),
    ("operator.enabled=true,operator.resources.limits.cpu=0.01", "operator.resources.limits.cpu"),
    ("config.backups.s3.uri=s3://b,backups.schedule=0 2 * *", "backups.schedule is '0 2"),
    ("monitoring.serviceMonitor=true", "expected monitoring.keySecret"),
])
def test_refuses(values: str, message: str) -> None:
    with pytest.raises(HelmError, match=message):
        render(OWN_TLS, f"--set={values}")


@pytest.mark.parametrize(("store", "uri"), [
    ("s3", "s3://b"), ("azure", "abfss://c@a.dfs.core.windows.net"), ("gcs", "gs://b")])
def test_the_schedule_backs_up_to_the_cloud_that_is_configured(store: str, uri: str) -> None:
    rendered = render(OWN_TLS, f"--set=config.backups.{store}.uri={uri},backups.schedule=@daily")

    assert f"--store={store}" in str(rendered)
