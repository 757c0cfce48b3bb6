import os

from run_summary import summary, times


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


def test_gives_the_time_of_each_module_and_of_the_slowest_classes(tmp_path):
    files = {
        "run/started": "",
        "run/python.xml": """<testsuites><testsuite time="99">
            <testcase classname="a.test_b" name="c" time="3"/>
            <testcase classname="a.test_b" name="d" time="4"/></testsuite></testsuites>""",
        "a/b/target/surefire-reports/TEST-X.xml": '<testsuite name="p.X" time="1,200.2"/>',
        "a/b/target/surefire-reports/TEST-Y.xml": '<testsuite name="p.Y" time="5"/>',
        "a/target/surefire-reports/TEST-Cut.xml": "<testsuite",
    }
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)

    assert list(times(tmp_path, tmp_path / "run")) == [
        "module   1205 s  a/b",
        "module      7 s  python (pytest)",
        "slowest  1200 s  X",
        "slowest     7 s  test_b",
        "slowest     5 s  Y",
    ]
