"""The package as pip installs it, in new environments outside the checkout."""

import os
import subprocess
import sys
import venv

import conda_forge
import pytest
from client_node import ROOT, example

pytestmark = pytest.mark.slow

PACKAGE = ROOT / "python"


def run(*command, cwd):
    environment = {key: value for key, value in os.environ.items() if key != "PYTHONPATH"}
    done = subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def install(folder, *requirements):
    venv.create(folder / "venv", symlinks=True)
    python = folder / "venv/bin/python"
    pip = [sys.executable, "-m", "pip", "--python", python]
    run(*pip, "install", "--no-compile", *requirements, cwd=folder)
    return python


def wheel(folder):
    run(sys.executable, "-m", "pip", "wheel", "--no-deps", PACKAGE, cwd=folder)
    return next(folder.glob("vicinal-*.whl")).as_uri()


def git(folder):
    return f"git+{ROOT.as_uri()}#subdirectory=python"


@pytest.mark.parametrize("source", [wheel, git])
def test_the_readme_runs_after_pip_install(node, name, tmp_path, source):
    python = install(tmp_path, source(tmp_path), "pandas")
    program = example("README.md", "create_collection").replace('"films"', repr(name))
    program = program.replace('local("data")', f"connect({node.uri!r})")
    assert "Alien" in run(python, "-c", program, cwd=tmp_path)
    (tmp_path / "vicinal-spark-0.1.0.jar").touch()
    find = "import vicinal.spark; print(vicinal.spark.find_jar('4.2.0'))"
    origin = tmp_path.resolve() if source is wheel else ROOT
    assert run(python, "-c", find, cwd=tmp_path).startswith(str(origin))


def test_the_oldest_python_passes_the_tests_of_the_client(tmp_path):
    oldest = conda_forge.program("python3.10", "python=3.10.22")
    run(oldest, "-m", "venv", tmp_path / "venv", cwd=tmp_path)
    python = tmp_path / "venv/bin/python"
    packages = [f"{PACKAGE}[pandas,polars,langchain]", "duckdb", "opentelemetry-api", "pytest"]
    run(python, "-m", "pip", "install", "--no-compile", *packages, cwd=tmp_path)
    ignored = ["--ignore-glob=*_compatibility.py", "--ignore-glob=*_spark*.py"]
    others = ["-k", "not (slow or spark or without_the_jar)", *ignored]
    run(python, "-m", "pytest", "-p", "no:cacheprovider", *others, "python/tests", cwd=ROOT)


def test_the_extras_pass_the_tests_of_their_frameworks(tmp_path):
    tests = PACKAGE / "tests/frameworks"
    extras = f"{PACKAGE}[langchain,llama-index]"
    python = install(tmp_path, extras, "-r", tests / "requirements.txt")
    test_kit = f"pythonpath={ROOT}/test-kit/src/main/python"
    options = ["-p", "no:cacheprovider", "-o", test_kit, "--asyncio-mode=auto"]
    report = run(python, "-m", "pytest", *options, *tests.glob("test_*.py"), cwd=tmp_path)
    assert "skipped" not in report
