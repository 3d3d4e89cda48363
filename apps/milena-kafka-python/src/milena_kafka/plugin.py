"""The pytest plugin: the fixture `kafka`, its marker, and the report of chaos mode."""

from collections.abc import Generator, Iterator
from typing import Any

import pytest

from ._kafka import Kafka, start_kafka

_CLUSTER = pytest.StashKey[Kafka]()
_CHAOS_REPORTS = pytest.StashKey[list[str]]()


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "kafka(**options): options of the cluster of the fixture `kafka`")


@pytest.fixture
def kafka(request: pytest.FixtureRequest) -> Iterator[Kafka]:
    """A new Kafka cluster for this test, with the options of its `kafka` markers. For each option, the closest wins."""
    __tracebackhide__ = True
    options: dict[str, Any] = {}
    # From the farthest to the closest: `iter_markers` would put a base class before its subclass.
    for marker in (each for node in request.node.listchain() for each in node.own_markers if each.name == "kafka"):
        if marker.args:
            raise TypeError("the marker kafka takes only keyword arguments, such as topics=['orders']")
        options.update(marker.kwargs)
    with start_kafka(**options) as cluster:
        request.node.stash[_CLUSTER] = cluster
        yield cluster


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    """Adds the seed and the faults to the report of a failed test, for each of its fixtures that is in chaos mode."""
    report = (yield).get_result()
    # A teardown may reset or stop the cluster, so its failure shows the faults of the phase before.
    if report.when != "teardown":
        # After a failed setup, `funcargs` lacks the fixtures that only other fixtures have requested.
        fixtures = [item.stash.get(_CLUSTER, None), *(getattr(item, "funcargs", None) or {}).values()]
        clusters = {each for each in fixtures if isinstance(each, Kafka) and each.chaos.seed is not None}
        item.stash[_CHAOS_REPORTS] = [cluster.chaos.text() for cluster in clusters]
        for cluster in clusters:
            cluster.chaos.is_reported |= report.failed
    if report.failed:
        report.sections.extend(("milena-kafka chaos", text) for text in item.stash.get(_CHAOS_REPORTS, []))
