"""Turns a pod's spec into a process of bin/vicinal.

The process has no namespaces of its own, so two things are rewritten in its arguments, variables
and downward API files: mount paths become folders, and 0.0.0.0 becomes the pod's loopback address.
"""

import base64
import os
import re
import subprocess
from pathlib import Path
from typing import Any

from vicinal_release.rootfs import JAVA_MODULES

from .control_plane import ZONE, ControlPlane
from .helm import ROOT

QUICK_JVM = (
    "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UseTransparentHugePages"
    " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:MetaspaceSize=256m"
)


class Sandbox:
    def __init__(self, plane: ControlPlane, pod: Any, address: str, folder: Path) -> None:
        self._plane, self._pod, self._folder = plane, pod, folder
        self._namespace = f"/api/v1/namespaces/{pod['metadata']['namespace']}"
        (self.container,) = pod["spec"]["containers"]
        self._rewrites = {"0.0.0.0": address} | {
            mount["mountPath"]: str(folder / mount["name"])
            for mount in self.container["volumeMounts"]}
        # From 1.35 on, the API server does this.
        host = plane.api("GET", f"/api/v1/nodes/{pod['spec']['nodeName']}")
        pod["metadata"]["labels"][ZONE] = host["metadata"]["labels"][ZONE]
        folder.mkdir()
        for volume in pod["spec"]["volumes"]:
            self._mount(volume, folder / volume["name"])

    def start(self, hosts: Path, log: Path) -> subprocess.Popen[bytes]:
        """Variables are read at each start. Names resolve through the file `hosts` alone."""
        variables = {name: os.environ[name] for name in ("PATH", "JAVA_HOME") if name in os.environ}
        for source in self.container.get("envFrom", []):
            variables |= self._secret(source["secretRef"]["name"])
        for each in self.container.get("env") or []:
            variables[each["name"]] = self._rewrite(self._value(each))
        own = f"-Djdk.net.hosts.file={hosts} -Djava.io.tmpdir={self._rewrites['/tmp']}"
        if self.container["name"] != "vicinal":  # The image's own tests run a node.
            own += f" --limit-modules={','.join(JAVA_MODULES)}"
        variables |= {
            "VICINAL_JAVA_OPTS": f"{QUICK_JVM} {own} {variables.get('VICINAL_JAVA_OPTS', '')}",
            "KUBECONFIG": str(self._folder / "kubeconfig"),
            "AWS_EC2_METADATA_DISABLED": "true",
        }
        with log.open("a") as out:
            return subprocess.Popen(
                [ROOT / "bin/vicinal", *map(self._rewrite, self.container["args"])],
                cwd=self._folder, env=variables, stdout=out, stderr=out)

    def sync_secrets(self) -> None:
        for volume in self._pod["spec"]["volumes"]:
            if "secret" in volume:
                self._mount(volume, self._folder / volume["name"])

    def _mount(self, volume: Any, target: Path) -> None:
        files = {}
        match volume:
            case {"persistentVolumeClaim": {"claimName": name}}:
                claim = self._get(f"persistentvolumeclaims/{name}")
                target.symlink_to(self._plane.folder / claim["spec"]["volumeName"])
            case {"secret": {"secretName": name, "items": items}}:
                files = {item["path"]: self._secret(name)[item["key"]] for item in items}
            case {"secret": {"secretName": name}}:
                files = self._secret(name)
            case {"downwardAPI": {"items": items}}:
                files = {item["path"]: self._rewrite(self._field(item)) for item in items}
            case {"projected": {"sources": [{"serviceAccountToken": _}, *_]}}:
                name = self._pod["spec"]["serviceAccountName"]
                path = f"{self._namespace}/serviceaccounts/{name}/token"
                token = self._plane.api("POST", path, {})["status"]["token"]
                self._plane.write_kubeconfig(self._folder, token)
            case _:
                assert "emptyDir" in volume, f"the stand-in cannot mount {volume}"
        target.mkdir(exist_ok=True)
        for name, text in files.items():
            draft = target / "draft"
            draft.write_text(text)
            draft.chmod(0o440)
            draft.replace(target / name)

    def _value(self, variable: Any) -> str:
        match variable.get("valueFrom"):
            case None:
                return variable["value"]
            case {"configMapKeyRef": {"name": name, "key": key}}:
                return self._get(f"configmaps/{name}")["data"][key]
            case {"secretKeyRef": {"name": name, "key": key}}:
                return self._secret(name)[key]
            case source:
                return self._field(source)

    def _field(self, source: Any) -> str:
        field, _, key = source["fieldRef"]["fieldPath"].removeprefix("metadata.").partition("[")
        value = self._pod["metadata"][field]
        return value.get(key.strip("']"), "") if key else value

    def _rewrite(self, text: str) -> str:
        pattern = "|".join(map(re.escape, self._rewrites))
        return re.sub(pattern, lambda found: self._rewrites[found[0]], text)

    def _secret(self, name: str) -> dict[str, str]:
        data = self._get(f"secrets/{name}")["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def _get(self, path: str) -> Any:
        return self._plane.api("GET", f"{self._namespace}/{path}")
