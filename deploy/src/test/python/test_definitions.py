"""What the Dockerfile and the systemd unit define, without starting anything."""

import shutil
import subprocess
from pathlib import Path

import pytest
from container import Image
from vicinal_release import oci, rootfs
from vicinal_release.build import BuildError

ROOT = Path(__file__).resolve().parents[4]
DOCKERFILE = (ROOT / "deploy/image/Dockerfile").read_text()


def test_an_image_has_its_files_and_a_user_who_owns_only_the_volume(tmp_path: Path) -> None:
    root = tmp_path / "root"
    (root / rootfs.HOME).mkdir(parents=True)
    files = ["opt/vicinal/bin/vicinal", "opt/vicinal/lib/server/netty.jar", "usr/bin/bash"]
    for name in files:
        (root / name).parent.mkdir(parents=True)
        (root / name).write_text(name)
    oci.write(root, oci.settings(DOCKERFILE), "vicinal:test", tmp_path / "image.tar")
    image = Image.unpack(tmp_path / "image.tar", tmp_path / "unpacked")
    owned = {f"/{each.name}": f"{each.uid}:{each.gid}" for each in image.entries if each.uid}

    assert [(image.root / name).read_text() for name in files] == files
    assert image.config["Entrypoint"] == [f"/{files[0]}"]
    assert owned == dict.fromkeys(image.config["Volumes"], image.config["User"])


def test_an_instruction_that_only_an_engine_would_follow_is_refused() -> None:
    with pytest.raises(BuildError, match="has 'RUN true' after USER"):
        oci.settings(DOCKERFILE + "RUN true\n")


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="needs systemd")
@pytest.mark.slow  # systemd-analyze needs root or a login session.
def test_systemd_accepts_the_unit(tmp_path: Path) -> None:
    unit = tmp_path / "vicinal.service"
    text = (ROOT / "deploy/systemd" / unit.name).read_text()
    unit.write_text(text.replace("=/opt/vicinal/bin/vicinal", f'="{ROOT}/bin/vicinal"'))
    command = ["systemd-analyze", "verify", unit]
    done = subprocess.run(command, capture_output=True, text=True, check=True)

    # An unknown key is only a warning.
    assert unit.name not in done.stderr
