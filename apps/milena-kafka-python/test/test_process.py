"""The plugin in a pytest of its own, and the start and end of the server process."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from milena_kafka import MilenaKafkaError, start_kafka
from milena_kafka._server import shared_server


def is_running(pid: int) -> bool:
    """False for a zombie too, which the first process of a container may never reap."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except OSError:
        return False


@pytest.mark.parametrize("forks", [False, True])
def test_kill_9_leaves_no_server(forks: bool) -> None:
    script = f"""
import os, sys, milena_kafka
kafka = milena_kafka.start_kafka()
if not {forks} or os.fork() > 0:
    print(kafka._server._process.pid, flush=True)
sys.stdin.read()
"""
    with subprocess.Popen([sys.executable, "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as test:
        assert test.stdout is not None
        server = int(test.stdout.readline())
        assert is_running(server)
        test.kill()
        deadline = time.monotonic() + 20
        while is_running(server):
            assert time.monotonic() < deadline, "the server is still running"
            time.sleep(0.02)


def test_the_exit_of_a_forked_child_leaves_the_cluster_running() -> None:
    script = """
import os, sys, milena_kafka
with milena_kafka.start_kafka() as kafka:
    if os.fork() == 0:
        sys.exit()
    assert os.wait()[1] == 0
    kafka.produce("orders", "paid")
"""
    subprocess.run([sys.executable, "-c", script], check=True, timeout=60)


def test_a_killed_server_fails_its_calls_and_is_replaced() -> None:
    with start_kafka() as kafka:
        os.kill(shared_server()._process.pid, signal.SIGKILL)
        with pytest.raises(MilenaKafkaError, match="has exited with code -9"):
            kafka.wait_for_group("nobody", timeout="1h")
    with start_kafka(topics=["orders"]) as kafka:
        assert kafka.messages("orders") == []


@pytest.mark.parametrize("version, problem", [(None, "there is no `node` on the PATH"), ("v18.2.0", "'v18.2.0'")])
def test_without_node_only_tests_with_the_fixture_fail(
    pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch, version: str | None, problem: str
) -> None:
    if version is not None:
        pytester.makefile("", node=f"#!/bin/sh\necho {version}").chmod(0o755)
    monkeypatch.setenv("PATH", str(pytester.path))
    pytester.makepyfile("def test_with(kafka): pass\ndef test_without(): pass")
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=1, errors=1)
    assert f"{problem}. Install Node.js, or run: pip install 'milena-kafka[node]'" in result.stdout.str()


def test_a_failed_test_reports_its_chaos_seed_also_under_xdist(
    pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MILENA_KAFKA_CHAOS_SEED", "41")
    pytester.makepyfile(
        """
        import pytest, milena_kafka

        @pytest.fixture(scope="session")
        def own():
            with milena_kafka.start_kafka(chaos={"seed": 42}) as kafka:
                yield kafka

        @pytest.mark.kafka(chaos=True)
        def test_with_the_fixture(kafka): assert False

        def test_with_its_own_fixture(own): assert False

        def test_without_a_fixture():
            with milena_kafka.start_kafka(chaos={"seed": 43}): assert False

        @pytest.mark.kafka(chaos={"seed": 44})
        def test_passes(kafka): pass
        """
    )
    result = pytester.runpytest_subprocess("-n", "2", "--strict-markers")
    result.assert_outcomes(passed=1, failed=3)
    counts = {seed: result.stdout.str().count(f"MILENA_KAFKA_CHAOS_SEED={seed}") for seed in (41, 42, 43, 44)}
    assert counts == {41: 1, 42: 1, 43: 1, 44: 0}


def test_a_failed_setup_or_teardown_reports_its_chaos_seed(pytester: pytest.Pytester) -> None:
    pytester.makepyfile(
        """
        import pytest

        @pytest.fixture
        def service(kafka): raise RuntimeError

        @pytest.fixture
        def stopping(kafka):
            yield
            kafka.chaos.report()
            kafka.stop()
            raise RuntimeError

        @pytest.mark.kafka(chaos={"seed": 45})
        def test_setup(service): pass

        @pytest.mark.kafka(chaos={"seed": 46})
        def test_teardown(stopping): pass
        """
    )
    output = pytester.runpytest_subprocess().stdout.str()
    assert [f"with chaos seed {seed}" in output for seed in (45, 46)] == [True, True]
