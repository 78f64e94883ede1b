#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: GPL-2.0
"""The runner, with small manifests: nothing passes that did not run and pass."""

import os
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import selftest

MAIN = Path(__file__).resolve().with_name("main.py")


def start(text, *words):
    Path("manifest").write_text(text)
    return subprocess.Popen([sys.executable, "-B", MAIN, "--manifest", "manifest", *words],
                            env=os.environ | {"OWN_KERNEL": "6.1", "V": ""}, text=True,
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def expect(text, status, last, *words, says=""):
    runner = start(text, *words)
    output = runner.communicate()[0]
    assert runner.returncode == status, output
    assert last is None or output.splitlines()[-1] == last, output
    assert says in output, output


def suite(run, more="", tests="check 1 a", name="s"):
    return f"[{name}]\nrun = {run}\ntests = {tests}\n{more}\n"


def test_verdicts_are_added_up():
    expect(suite("echo ok 1 x; echo ok - y; echo ok; echo okay"), 0, "3 passed, 0 failed")
    expect(suite("echo ok 1 x; echo not ok 2 y"), 1, "1 passed, 1 failed",
           says="# failed: s/a: y")


def test_the_cause_of_a_failure_is_repeated_at_the_end():
    expect(suite("echo '# the cause'; echo not ok 1 y; echo ok 2 z"), 1, "1 passed, 1 failed",
           says="#   # the cause\n#   not ok 1 y\n# failed: s/a: y\n")


def test_a_bad_status_or_silence_fails():
    expect(suite("echo ok 1 x; exit 4"), 1, "1 passed, 1 failed", says="status 4")
    expect(suite("true"), 1, "0 passed, 1 failed", says="no verdict")
    expect(suite("echo ok 1 x; echo '1..0 # SKIP needs root'"), 1, "1 passed, 1 failed")


def test_output_that_ends_early_fails():
    expect(suite("echo 1..2; echo ok 1; echo ok 2"), 0, "2 passed, 0 failed")
    expect(suite("echo ok 1; echo ok 2; echo 1..2"), 0, "2 passed, 0 failed")
    expect(suite("echo 1..5; echo ok 1"), 1, "1 passed, 1 failed", says="4 planned")
    expect(suite("echo ok 1; echo 'Bail out! no'"), 1, "1 passed, 1 failed")


def test_a_guest_that_the_emulator_has_crashed_starts_its_plan_again():
    again = "vm: QEMU ran half of a patched instruction; all of it once more"
    assert again[4:] in (MAIN.parents[2] / "scripts/vm").read_text()
    second = f"echo '{again}'; echo 1..2; echo ok 1"
    expect(suite(f"echo 1..2; echo ok 1; {second}; echo ok 2"), 0, "2 passed, 0 failed")
    expect(suite(f"echo 1..2; echo ok 1; {second}"), 1, "1 passed, 1 failed", says="1 planned")
    expect(suite(f"echo 1..2; echo not ok 1; {second}; echo ok 2"), 1, "2 passed, 1 failed")
    first = "echo 1..2; echo 'ok 1 x # SKIP no disk'"
    expect(suite(f"{first}; echo '{again}'; {first}; echo ok 2", "skips = x: no disk"), 0,
           "1 passed, 0 failed, 1 skipped")


def test_only_known_warnings_of_a_guests_kernel_are_no_complaints():
    known = "WARNING: CPU: 0 at fs/dlm/requestqueue.c:47 dlm_add_requestqueue+0xe7\nCall Trace:\n"
    known += ("dd: page allocation failure: order:0, mode:0xc0de0(GFP_KERNEL|__GFP_HIGH|"
              "__GFP_ZERO|__GFP_COMP|__GFP_NOMEMALLOC)\nCall Trace:\n")
    other = ("WARNING: CPU: 0 at kmod/core/leader.c:1\nCall Trace:\n"
             "dd: page allocation failure: order:0, mode:0x820(GFP_ATOMIC)\nCall Trace:\n")
    command = ["bash", "-c", '. "$0"; complaints', MAIN.parents[2] / "scripts/guest.sh"]
    for rest in "", other, "Call Trace:\n":
        assert subprocess.check_output(command, input=known + rest, text=True) == rest


def test_only_declared_skips_pass_and_they_are_in_the_last_line():
    run = "echo ok 1 x; echo 'ok 2 y z # SKIP no disk'"
    expect(suite(run), 1, "1 passed, 1 failed", says="undeclared SKIP")
    expect(suite(run, "skips = y z: no root"), 1, "1 passed, 1 failed")
    for directive in "#SKIP", "# skipped: no disk", "# TODO":
        expect(suite(f"echo 'ok 1 x {directive}'"), 1, "0 passed, 1 failed")
    expect(suite(run, "skips = y z: no disk"), 0, "1 passed, 0 failed, 1 skipped", says="no disk")
    expect(suite("echo 'not ok 1 y # SKIP no'", "skips = y: no"), 1, "0 passed, 1 failed")


def test_an_expected_failure_is_declared_and_does_not_count_as_passed():
    run = "echo ok 1 x; echo 'ok 2 y # XFAIL other ids'"
    expect(suite(run), 1, "1 passed, 1 failed", says="undeclared XFAIL")
    expect(suite(run, "xfails = y"), 0, "1 passed, 0 failed",
           says="# expected failure: s/a: y (other ids)")


def test_an_unlisted_test_fails():
    expect(suite("echo ok", "exists = echo a"), 0, "1 passed, 0 failed")
    expect(suite("echo ok", "exists = echo a b"), 1, "1 passed, 1 failed",
           says="s/b is not in manifest")
    for name, status in ("s-more", 0), ("other", 1):
        expect(suite("echo ok", "exists = echo a b") + suite("echo ok", "", "check 1 b", name),
               status, f"2 passed, {status} failed")
    expect(suite("echo ok", "exists = echo a", name="s-more"), 0, "1 passed, 0 failed")
    expect(suite("echo ok", "exists = false"), 64, None, says="finds no tests")


def test_tests_are_chosen_by_tier_suite_label_or_name():
    text = suite('echo "ok - $1"', tests="check 1 a\n ci 1 b red\n release 1 c red")
    for words, passed in ((), 1), (("check", "ci"), 2), (("s",), 3), (("red",), 2), (("s/c",), 1):
        expect(text, 0, f"{passed} passed, 0 failed", *words)
    expect(text, 64, None, "blue", says="'blue' is no tier")


def test_a_suite_repeats_tests_on_each_kernel():
    text = suite("echo ok", tests="check 1 a red\n ci 1 b\n ci 1 c red") + (
        '[t]\nrun = echo "ok - $KERNEL"; echo "$1 $KERNEL" >>ran\n'
        "repeats = red except s/c\nkernels = own 6.1 new\n")
    expect(text, 0, "2 passed, 0 failed", "release")
    assert sorted(Path("ran").read_text().splitlines()) == ["a 6.1", "a new"]


def test_what_a_batch_did_not_reach_fails():
    text = suite("echo '# a'; echo ok; echo '# b'; echo ok", "batch = 200",
                 "check 3 a\n check 2 b\n check 1 c")
    expect(text, 1, "2 passed, 1 failed", says="s/c: not run")


def test_a_failure_in_a_batch_is_not_blamed_on_its_last_test():
    run, tests = "echo not ok; echo '# b'; echo ok; exit ", "check 2 a\n check 1 b"
    expect(suite(run + "1", "batch = 200", tests), 1, "1 passed, 1 failed")
    expect(suite(run + "70", "batch = 200", tests), 1, "1 passed, 2 failed")


def test_a_suite_that_cannot_be_prepared_or_is_unavailable_fails():
    other = suite("echo ok", name="t")
    for more, says in (("prepare = exit 4", "this failed"), ("offered = exit 1", "this failed"),
                       ("offered = exit 4", "--without s,")):
        expect(suite("echo ok", more) + other, 1, "1 passed, 1 failed", says=says)


def test_what_the_caller_excludes_is_skipped():
    text = suite("echo ok", "kernels = own new\noffered = [ ${KERNEL} != new ] || exit 4")
    expect(text, 1, "1 passed, 1 failed", says="--without s@new,")
    expect(text, 0, "1 passed, 0 failed, 1 skipped", "--without", "s@new",
           says="# skipped: s/a@new (excluded)")
    expect(text, 1, "0 passed, 0 failed, 2 skipped", "--without", "s")
    expect(text, 64, None, "--without", "s@old", says="matches no test")
    expect(text, 1, "0 passed, 1 failed, 1 skipped", "--without", "s@own")


def test_nothing_runs_beside_a_job_that_runs_alone():
    run = "mkdir busy; sleep 0.2; rmdir busy; echo ok"
    for other in "clock = none", "clock = shared\nwaits = yes":
        expect(suite(run, "clock = alone", "check 1 a\n check 1 b") + suite(run, other, name="t"),
               0, "3 passed, 0 failed", "--jobs", "3")
    expect(suite(run, "clock = alone\nwaits = yes"), 64, None, says="contradicts")


def test_every_repetition_counts_and_has_a_log():
    run = "mkdir busy; echo >>ran; sleep 0.1; rmdir busy; [ $(wc -l <ran) != 2 ]; echo ok"
    expect(suite(run), 1, "2 passed, 1 failed", "--repeat", "3", "--jobs", "3",
           says="# failed: s/a.2:")
    assert len(list(Path("build/logs/s").iterdir())) == 3


def test_a_tier_over_its_budget_fails():
    # Half of 100 on each of two kernels, and all of 30.
    text = (suite("false", "kernels = own 6.1 new", "ci 100 a") +
            suite("false", "clock = alone", "ci 30 a\n check 5 b", "t") +
            "[u]\nrun = false\nrepeats = t\nslowdown = 4\ntests = release 80 b\n")
    text += suite("false", tests="extra 900 a", name="v")
    budgets = text + "[budgets]\ncheck = {}\nci = {}\nrelease = {}\n"
    expect(budgets.format(5, 130, 100), 0, "extra      450 s", "--sums", says="100 s of 100")
    expect(budgets.format(5, 130, 99), 1, None, "--sums", says="100 s of 99")
    expect(budgets.format(5, 129, 100), 1, None, "--sums", says="130 s of 129")
    expect(budgets.format(4, 130, 100), 1, None, "--sums", says="5 s of 4")
    expect(text, 64, None, "--sums", says="budgets")


def test_the_seconds_of_tests_that_passed_are_updated():
    text = "# note\n" + suite("[ $1 = a ]; echo ok", tests="\n check 9999 a red\n check 9999 b")
    text += suite("true", tests="ci 9999 a", name="t")
    expect(text, 1, "1 passed, 1 failed", "--update")
    after = Path("manifest").read_text()
    assert after != text and re.sub(r" [ \d]{3} a red", "9999 a red", after) == text, after


LEDGER = "--ledger", "build/ledger"
NOTES = 'echo "$1@$KERNEL" >>build/ran; '


def checkout():
    subprocess.run("mkdir build; echo build >.gitignore; git init -q; git -c user.name=test "
                   "-c user.email= -c commit.gpgsign=no commit -q --allow-empty -m first",
                   shell=True, check=True)


def ran():
    return sorted(Path("build/ran").read_text().split())


def test_seconds_and_slowdowns_are_taken_from_a_ledger():
    checkout()
    run = NOTES + "[ $1 != c ]; echo ok"
    text = suite(run, tests="ci 10 a\n ci 40 b\n ci 70 c")
    text += suite(run, "repeats = s\nslowdown = 9", "", "t")
    expect(text, 1, None, *LEDGER, "--update", "s", says="0 of 3 tests")
    expect(text, 1, "4 passed, 2 failed", *LEDGER, "s", "t")
    ledger = Path(LEDGER[1])
    ledger.write_text(re.sub(r'"seconds": \d+', '"seconds": 60', ledger.read_text()))
    text += "# another tree\n"
    expect(text, 0, None, *LEDGER, "--update", "t", says="2 of 3 tests")
    assert Path("manifest").read_text() == text.replace("= 9", "= 2.4")
    expect(text.replace("= 9", "= 2.4"), 0, None, *LEDGER, "--update", "s", "t")
    assert Path("manifest").read_text() == re.sub("[14]0", "60", text).replace("= 9", "= 1.0")
    assert len(ran()) == 6


def test_a_run_resumes_and_passes_only_when_nothing_is_left():
    checkout()
    text = suite(NOTES + "echo ok", "kernels = own new", "check 2000 a\n check 9000 b")
    hour = *LEDGER, "--jobs", "1", "--budget", "60"
    expect(text, 1, "0 passed, 0 failed, 4 still to run", *LEDGER, "--budget", "0")
    expect(text, 1, "1 passed, 0 failed, 3 still to run", *hour,
           says="# still to run: s@6.1: b\n# still to run: s@new: a b\n")
    expect(text, 1, "2 passed, 0 failed, 2 still to run", *hour, says="budget of 151 min")
    for _ in range(2):
        expect(text, 0, "4 passed, 0 failed", *LEDGER)
    assert ran() == ["a@6.1", "a@new", "b@6.1", "b@new"]


def test_no_job_starts_when_the_budget_is_spent():
    checkout()
    expect(suite("echo ok", "prepare = sleep 0.3"), 1, "0 passed, 0 failed, 1 still to run",
           *LEDGER, "--budget", "0.02")


def test_results_are_of_one_tree():
    checkout()
    for content, runs in ("one", 1), ("two", 2), ("one", 2):
        Path("source").write_text(content)
        expect(suite(NOTES + "echo ok"), 0, "1 passed, 0 failed", *LEDGER)
        assert len(ran()) == runs
    expect(suite("echo three >source; echo ok"), 64, None, *LEDGER, says="changed while")
    assert len(Path("build/ledger").read_text().splitlines()) == 2


def test_a_recorded_failure_is_not_retried_but_the_rest_of_its_batch_runs():
    checkout()
    text = suite(NOTES + "[ $1 = b ]; echo ok", "batch = 200", "check 2 a\n check 1 b")
    expect(text, 1, "0 passed, 2 failed, 1 still to run", *LEDGER)
    expect(text, 1, "1 passed, 1 failed", *LEDGER, says="# failed: s/a")
    expect(text, 1, "1 passed, 1 failed", *LEDGER, "--without", "s/a")
    assert ran() == ["a@6.1", "b@6.1"]


def test_what_was_unavailable_or_excluded_is_still_to_run():
    checkout()
    text = suite("echo ok", "offered = [ -e build/there ] || exit 4") + suite("echo ok", name="t")
    expect(text, 0, "1 passed, 0 failed, 1 skipped", *LEDGER, "--without", "s")
    expect(text, 1, "1 passed, 1 failed, 1 still to run", *LEDGER)
    Path("build/there").touch()
    expect(text, 0, "2 passed, 0 failed", *LEDGER)


def test_an_unavailable_suite_takes_none_of_the_budget():
    checkout()
    text = suite("true", "offered = exit 4", "check 2000 a") + suite("echo ok", "", "check 2000 a", "t")
    expect(text, 1, "1 passed, 1 failed, 1 still to run", *LEDGER, "--jobs", "1", "--budget", "60")


def test_a_batch_whose_kernel_complains_records_no_pass():
    checkout()
    text = suite("echo ok; echo '# b'; echo ok; exit 70", "batch = 200", "check 2 a\n check 1 b")
    expect(text, 1, "2 passed, 1 failed, 1 still to run", *LEDGER, says="still to run: s: a\n")


def test_a_complaint_during_one_test_is_not_recorded_for_the_last():
    checkout()
    text = suite("echo not ok; echo '# b'; echo ok; exit 70", "batch = 200",
                 "check 2 a\n check 1 b")
    expect(text, 1, "1 passed, 2 failed, 1 still to run", *LEDGER, says="still to run: s: b\n")


def test_an_interrupted_batch_is_not_recorded():
    checkout()
    text = suite("echo ok", "clock = alone", name="t") + suite(
        "echo ok; echo '# b'; sleep 600", "batch = 200", "check 2 a\n check 1 b")
    runner = start(text, *LEDGER)
    assert any(" ok s/a" in line for line in runner.stdout)
    runner.terminate()
    runner.communicate()
    expect(text, 1, "1 passed, 0 failed, 2 still to run", *LEDGER, "--budget", "0")


def test_a_ledger_may_be_edited_and_damage_is_named():
    checkout()
    text, path = suite("echo ok", tests="check 1 a\n ci 1 b"), Path("build/ledger")
    expect(text, 0, "1 passed, 0 failed", *LEDGER)
    path.write_text("\ufeff\r\n" + path.read_text().strip())
    expect(text, 0, "2 passed, 0 failed", "s", *LEDGER, says="has 1 results")
    path.write_text(path.read_text()[:-9])
    expect(text, 64, None, *LEDGER, says="build/ledger:3: not a result")
    expect(text, 64, None, "--ledger", "ledger", says="part of the tree")
    Path("merged").write_text("kept")
    expect(text, 64, None, "--ledger", "merged", says="part of the tree")
    assert Path("merged").read_text() == "kept"


def test_a_job_that_mostly_waits_leaves_its_processor_to_others():
    # Each job ends only after it has seen all four.
    run = ('touch "$1"; timeout 120 sh -c "until [ -e a -a -e b -a -e c -a -e d ]; '
           'do sleep 0.05; done"; echo ok')
    expect(suite(run, "clock = shared\nwaits = yes", "check 1 a\n check 1 b") +
           suite(run, tests="check 1 c\n check 1 d", name="t"),
           0, "4 passed, 0 failed", "--jobs", "2")


def test_one_job_at_a_time_includes_those_that_wait():
    run = "mkdir busy; sleep 0.2; rmdir busy; echo ok"
    expect(suite(run, "clock = shared\nwaits = yes") + suite(run, name="t"),
           0, "2 passed, 0 failed", "--jobs", "1")


def test_an_interrupt_ends_the_jobs():
    os.mkfifo("pipe")
    runner = start(suite("(echo runs; sleep 600) >pipe"))
    with open("pipe") as pipe:
        assert pipe.readline() == "runs\n"
        runner.send_signal(signal.SIGTERM)
        assert pipe.read() == ""
    assert "# interrupted: s/a\n" in runner.communicate()[0]
    assert runner.returncode == 130


def test_a_test_that_hangs_is_killed_and_fails():
    # It ignores SIGTERM; it leaves a process in another session; it closes its output.
    os.mkfifo("pipe")
    pipe = os.open("pipe", os.O_RDONLY | os.O_NONBLOCK)
    os.set_blocking(pipe, True)
    run = ("exec 3>pipe; echo ok; trap '' TERM; case $1 in a) sleep 9000 ;; "
           "b) setsid sleep 9000 & ;; c) exec sleep 9000 >&- 2>&- ;; esac")
    runner = start(suite(run, tests="check 1 a\n check 1 b\n check 1 c"),
                   "--limit", "1", "--jobs", "3")
    output = runner.communicate()[0]
    assert runner.returncode == 1 and os.read(pipe, 1) == b"", output
    for name in "abc":
        assert f"# failed: s/{name}: stopped after" in output, output
    assert "# still running: " in output, output


def test_a_malformed_manifest_is_refused():
    expect(suite("true", tests="weekly 1 a"), 64, None, says="'weekly 1 a' is not")
    expect(suite("true", "skip = x"), 64, None, says="unknown key 'skip'")
    expect("[s]\nrun = true\n", 64, None, says="needs tests")


def test_the_python_library_reports_a_time_out_as_a_failure():
    done = subprocess.run([sys.executable, "-Bc", """from selftest import run_tests, until
def test_is_late(): until(bool, 0)
def is_fine(): assert until(lambda: 7, 0) == 7
run_tests([test_is_late, is_fine])"""], cwd=Path(selftest.__file__).parent, text=True,
                          capture_output=True)
    lines = [line for line in done.stdout.splitlines() if not line.startswith("# ")]
    # Not an assertion: if the library hid failures, it would hide this one.
    if (done.returncode, lines) != (1, ["1..2", "not ok 1 is late", "ok 2 is fine"]):
        sys.exit(done.stdout + done.stderr)


def run_in_directory(test):
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        test()


selftest.run_tests([test for name, test in globals().items() if name.startswith("test_")],
                   run_in_directory)
