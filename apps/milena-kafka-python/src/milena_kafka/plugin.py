"""The pytest plugin: the fixture `kafka`, its marker, and the report of chaos mode."""

import contextlib
from collections.abc import Generator, Iterator
from typing import Any

import pytest

from ._error import MilenaKafkaError
from ._kafka import Kafka, start_kafka


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "kafka(**options): options of the cluster of the fixture `kafka`")


@pytest.fixture
def kafka(request: pytest.FixtureRequest) -> Iterator[Kafka]:
    """A new Kafka cluster for this test, with the options of its `kafka` markers. For each option, the closest wins."""
    __tracebackhide__ = True
    options: dict[str, Any] = {}
    for marker in request.node.iter_markers("kafka"):
        if marker.args:
            raise TypeError("the marker kafka takes only keyword arguments, such as topics=['orders']")
        options = {**marker.kwargs, **options}
    with start_kafka(**options) as cluster:
        yield cluster


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    """Adds the seed and the faults to the report of a failed test, for each of its fixtures that is in chaos mode."""
    report = (yield).get_result()
    if not report.failed:
        return
    fixtures = getattr(item, "funcargs", None) or {}
    for cluster in {each for each in fixtures.values() if isinstance(each, Kafka) and each.chaos.is_enabled}:
        # A cluster that has stopped has printed its report to stderr.
        with contextlib.suppress(MilenaKafkaError):
            report.sections.append(("milena-kafka chaos", cluster.chaos.report().text))
