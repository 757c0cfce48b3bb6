"""An import that is interrupted or killed changes nothing, and is in nobody's way."""

import contextlib
import signal
import time

import numpy as np
import pytest


@contextlib.contextmanager
def endless_import(tools, folder, name):
    """An import of more rows than any test waits for. Its temporary files are in `folder/tmp`."""
    (folder / "tmp").mkdir()
    file = folder / "sparse.npy"
    np.lib.format.open_memmap(file, "w+", np.int8, (10**8, 2))
    flags = ["-Xmx48m", f"-Djava.io.tmpdir={folder / 'tmp'}"]
    process = tools.start(flags, "import", file, "--collection", name, "--metric=euclidean")
    try:
        yield process
    finally:
        process.kill()
        process.wait()
        file.unlink()


def wait_for(condition, process):
    """Fails if the process that is to bring it about ends."""
    deadline = time.monotonic() + 180
    while not condition():
        assert process.poll() is None and time.monotonic() < deadline
        time.sleep(0.1)


def interrupt(process):
    """The JVM ends as after Ctrl-C, whose signal a job in the background would ignore."""
    process.terminate()
    assert process.wait(timeout=180) != 0


def test_an_interrupted_import_drops_the_collection_that_it_staged(tools, tmp_path):
    name = tools.name()
    others = set(tools.data.glob("collection-*"))

    def is_staged():
        return not others.issuperset(tools.data.glob("collection-*"))

    with endless_import(tools, tmp_path, name) as process:
        wait_for(is_staged, process)
        interrupt(process)

    wait_for(lambda: not is_staged(), tools.process)
    assert name not in tools.done("collections", "list").out.split()


# The test above interrupts an import, and SnapshotFilesTest alters a table during one.
@pytest.mark.slow
def test_an_append_blocks_no_change_of_the_table_and_cleans_up_when_interrupted(tools, tmp_path):
    name = tools.create("--vector=vector:2:euclidean", "--shards=4")

    def segments():
        return set(tmp_path.glob("tmp/vicinal-segment-*/*"))

    with endless_import(tools, tmp_path, name) as process:
        # Once a second segment is begun, the first is finished.
        wait_for(lambda: len(segments()) > 1, process)
        built = {segment.name for segment in segments()}
        tools.post(f"/v1/collections/{name}/attributes", {"attributes": {"n": "int32"}})
        interrupt(process)

    assert tools.rows(name) == []
    assert built.isdisjoint(segment.name for segment in segments())


@pytest.mark.slow
@pytest.mark.parametrize("appends", [False, True])
def test_an_import_ends_although_its_node_does_not_answer(tools, tmp_path, capfd, appends):
    name = tools.create("--vector=vector:2:euclidean") if appends else tools.name()
    others = set(tools.data.glob("collection-*"))

    def has_begun():
        staged = set(tools.data.glob("collection-*")) - others
        return staged or any(tmp_path.glob("tmp/vicinal-segment-*/*"))

    with endless_import(tools, tmp_path, name) as process:
        wait_for(has_begun, process)
        tools.process.send_signal(signal.SIGSTOP)
        try:
            interrupt(process)
        finally:
            tools.process.send_signal(signal.SIGCONT)

    assert "the node has not answered" in capfd.readouterr().err
    assert not any(tmp_path.glob("tmp/vicinal-segment-*"))
    if appends:
        assert tools.rows(name) == []
    else:
        assert name not in tools.done("collections", "list").out.split()
