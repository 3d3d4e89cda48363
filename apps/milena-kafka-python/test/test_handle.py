"""The methods of `Kafka`, without a Kafka client."""

import asyncio
import re
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path

import pytest

from milena_kafka import Kafka, KafkaOptions, MilenaKafkaError, PartitionOffsets, Position, start_kafka
from milena_kafka._options import to_protocol

pytestmark = pytest.mark.kafka(topics={"order_events": {"partitions": 2, "messages": ["first"]}})


def test_writes_text_bytes_and_exact_json(kafka: Kafka) -> None:
    written = kafka.produce(
        "new_topic",
        [{"key": b"\xff", "value": {"order_id": 2**63 - 1}, "headers": {"trace_id": "é\u2028"}, "timestamp": 5}, "b"],
    )
    assert written == [Position(0, 0), Position(0, 1)]
    first, second = kafka.messages("new_topic")
    assert first.value == '{"order_id":9223372036854775807}'
    assert (first.headers, first.timestamp) == ({"trace_id": "é\u2028"}, 5)
    assert (second.key, second.value) == (None, "b")
    assert kafka.raw_messages("new_topic")[0].key == b"\xff"


def test_reads_more_than_a_page_in_order(kafka: Kafka) -> None:
    for index in range(8):
        kafka.produce("order_events", {"key": str(index), "value": "x" * 500_000, "partition": (index + 1) % 2})
    assert [message.key for message in kafka.messages("order_events")] == [None, *"13570246"]


def test_waits_for_what_another_thread_writes(kafka: Kafka) -> None:
    threading.Timer(0.2, kafka.produce, ["order_events", {"value": "late", "partition": 1}]).start()
    messages = kafka.messages("order_events", until=lambda seen: seen[-1].value == "late")
    assert [message.value for message in messages] == ["first", "late"]


@pytest.mark.parametrize("by", [7200, timedelta(hours=2), "2h"])
def test_the_clock_expires_records(kafka: Kafka, by: float | timedelta | str) -> None:
    kafka.create_topics({"short": {"config": {"retention.ms": 3_600_000}, "messages": ["old"]}})
    before = kafka.clock.now()
    kafka.clock.advance(by)
    assert (kafka.clock.now() - before) // 3_600_000 == 2
    assert kafka.offsets("short") == [PartitionOffsets(partition=0, leader=1, start=1, end=1, committed=None)]


def test_reset_restores_the_initial_messages(kafka: Kafka) -> None:
    kafka.produce("order_events", "second")
    kafka.reset()
    assert [message.value for message in kafka.messages("order_events")] == ["first"]


@pytest.mark.kafka(brokers=3, first_broker_id=0)
def test_markers_add_up_and_leaders_move(kafka: Kafka) -> None:
    def leader() -> int:
        return kafka.offsets("order_events")[1].leader

    target = (leader() + 1) % 3
    assert kafka.faults.move_leader("order_events", 1, to=target) == leader() == target
    with kafka.faults.kill_broker(target):
        assert leader() != target
    assert kafka.faults.move_leader("order_events", 1, to=target) == target


@pytest.mark.kafka(
    schema_registry={"subjects": {"order_ids-value": {"schema": {"type": "long"}, "schema_type": "AVRO"}}},
    topics=["order_ids"],
)
def test_the_closest_marker_wins_and_schemas_decode(kafka: Kafka) -> None:
    kafka.produce("order_ids", [b"\0\0\0\0\x01\x0e", b"\0\0\0\0\x09\x0e"])
    decoded, unknown = kafka.messages("order_ids")
    assert (decoded.value, decoded.decode_error) == (7, None)
    assert "cannot decode the value" in str(unknown.decode_error)
    assert kafka.schema_registry_url.startswith("http://127.0.0.1:")
    with pytest.raises(MilenaKafkaError, match="no topic order_events"):
        kafka.messages("order_events")


def test_a_relative_data_dir_persists_records(kafka: Kafka, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)  # after the start of the server
    with start_kafka(data_dir="data") as first:
        first.produce("orders", "retained")
        fault = first.faults.fill_disk()
    fault.undo()
    with pytest.raises(MilenaKafkaError, match="was stopped"):
        first.offsets("orders")
    with start_kafka(data_dir=tmp_path / "data") as second:
        assert second.messages("orders")[0].value == "retained"


def test_the_type_of_the_options_has_those_of_the_server() -> None:
    with pytest.raises(MilenaKafkaError) as raised:
        start_kafka(a_name_that_is_unlike_every_option=1)  # type: ignore[call-arg]
    valid = str(raised.value).split("valid properties are ")[1].split(", ")
    assert sorted(to_protocol(dict.fromkeys(KafkaOptions.__annotations__, ""))) == sorted(valid)


MISTAKES: dict[str, Callable[[Kafka], object]] = {
    "2 messages; order_events has 1\n  Message(partition=0": lambda k: k.messages("order_events", until=2, timeout=0.1),
    "no topic order;": lambda k: k.messages("order", until=1, timeout="20ms"),
    "after 50 ms group nobody does not exist": lambda k: k.wait_for_group("nobody", timeout=0.05),
    "affected 0 requests, expected 2": lambda k: k.faults.drop_response("Produce").hit(2, timeout=0),
    "try Produce": lambda k: k.faults.error("produce", "NONE"),
    "invalid duration a week": lambda k: k.clock.advance("a week"),
    "there is no user bob": lambda k: k.client_config("bob"),
    "schema_registry=True": lambda k: k.schema_registry_url,
}


@pytest.mark.parametrize("expected", MISTAKES)
def test_an_error_describes_the_mistake(kafka: Kafka, expected: str) -> None:
    with pytest.raises(MilenaKafkaError, match=re.escape(expected)):
        MISTAKES[expected](kafka)


@pytest.mark.kafka(topics=["base"])
class Base:
    pass


@pytest.mark.kafka(topics=["subclass"])
class TestMarkers(Base):
    @pytest.mark.parametrize("topic", ["subclass", pytest.param("own", marks=pytest.mark.kafka(topics=["own"]))])
    def test_the_closest_wins(self, kafka: Kafka, topic: str) -> None:
        assert kafka.messages(topic) == []


@pytest.mark.kafka(topics={"orders": {"config": {"retention.ms": 2**63 - 1}}})
def test_threads_create_a_topic_and_stop_the_cluster_together(kafka: Kafka) -> None:
    with ThreadPoolExecutor(4) as pool:
        assert sorted(pool.map(lambda _: kafka.produce("new", "x")[0].offset, range(4))) == [0, 1, 2, 3]
        list(pool.map(lambda _: kafka.stop(), range(4)))


@pytest.mark.kafka(topics=["orders"])
def test_a_cancelled_wait_does_not_block_its_loop(kafka: Kafka) -> None:
    with pytest.raises(asyncio.TimeoutError):
        asyncio.run(asyncio.wait_for(kafka.aio.messages("orders", until=1, timeout="1h"), 0.1))
