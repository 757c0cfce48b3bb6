import os

from run_summary import summary


def test_counts_the_tests_of_this_run_and_gives_the_reasons(tmp_path):
    files = {
        "run/started": "",
        "run/java.status": "0 61\n",
        "run/python.status": "1 7\n",
        "run/python.xml": """<testsuites><testsuite>
            <testcase classname="a.test_b" name="test_c"><error message="no&#10;node"/></testcase>
            </testsuite></testsuites>""",
        "a/b/target/surefire-reports/TEST-New.xml": """<testsuite>
            <testcase name="x"><system-out>seed 1</system-out></testcase>
            <testcase classname="B" name="w"><error message="late">late
              at io.vicinal.B.w(B.java:1)\nCaused by: null
              at org.Other.get(Other.java:2)
              at io.vicinal.C.read(C.java:3)</error></testcase>
            <testcase name="y"><skipped>needs cc\n at y</skipped></testcase>
            <testcase name="z"><skipped message="needs cc"/></testcase></testsuite>""",
        "a/target/surefire-reports/TEST-Old.xml": "<testsuite><testcase/></testsuite>",
    }
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)
    os.utime(tmp_path / "a/target/surefire-reports/TEST-Old.xml", (0, 0))

    assert list(summary(tmp_path, tmp_path / "run", ["java", "python", "spark"])) == [
        "java          passed in 61 s",
        "python        FAILED in 7 s",
        "spark         not finished",
        "skipped 2: needs cc",
        "FAILED B.w: late",
        "    at io.vicinal.C.read(C.java:3)",
        "FAILED test_b.test_c: no node",
        "1 passed, 2 failed, 2 skipped",
    ]
