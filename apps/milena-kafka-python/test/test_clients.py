"""confluent-kafka, aiokafka and kafka-python on the fixture."""

import asyncio
import time
from typing import Any

import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer  # type: ignore[import-untyped]
from confluent_kafka import Consumer, Producer
from kafka import KafkaConsumer, KafkaProducer  # type: ignore[import-untyped]

from milena_kafka import Kafka

pytestmark = pytest.mark.kafka(topics=["orders"])
USERS = {"first_user": "secret", "second_user": "other"}
SECURITY = {
    "plaintext": pytest.mark.kafka(),
    "sasl": pytest.mark.kafka(users=USERS),
    "tls": pytest.mark.kafka(tls=True),
    "sasl-and-tls": pytest.mark.kafka(tls=True, users=USERS),
    "certificates": pytest.mark.kafka(tls={"client_certificates": True}, users=list(USERS)),
}
with_each_security = pytest.mark.parametrize("_", [pytest.param(name, marks=mark) for name, mark in SECURITY.items()])


def write(kafka: Kafka, value: str, user: str | None = None, **config: Any) -> str | None:
    """Writes with confluent-kafka, and returns the name of the error, if any."""
    errors: list[str | None] = []
    producer = Producer({**kafka.client_config(user), **config})
    producer.produce("orders", value, on_delivery=lambda error, _: errors.append(error.name() if error else None))
    producer.flush(30)
    return errors[0]


def values(kafka: Kafka) -> list[object]:
    return [message.value for message in kafka.messages("orders")]


@with_each_security
def test_confluent_kafka(kafka: Kafka, _: str) -> None:
    assert write(kafka, "paid") is None
    config = {"group.id": "billing", "client.id": "mine", "auto.offset.reset": "earliest"}
    consumer = Consumer({**kafka.client_config(), **config})
    consumer.subscribe(["orders"])
    message = consumer.poll(30)
    assert message is not None and message.value() == b"paid"
    consumer.commit(asynchronous=False)
    [member] = kafka.wait_for_group("billing", members=1, lag=0).members
    assert (member.client_id, member.partitions) == ("mine", {"orders": [0]})
    assert kafka.offsets("orders", group="billing")[0].committed == 1
    assert kafka.faults.expire_member("billing", client_id="mine") == 1
    consumer.close()


@with_each_security
def test_kafka_python(kafka: Kafka, _: str) -> None:
    producer = KafkaProducer(**kafka.client_kwargs())
    producer.send("orders", b"paid").get(30)
    producer.close()
    config = {"group_id": "billing", "auto_offset_reset": "earliest", "consumer_timeout_ms": 30_000}
    consumer = KafkaConsumer("orders", **config, **kafka.client_kwargs())
    assert next(consumer).value == b"paid"
    consumer.close()
    assert kafka.wait_for_group("billing", members=0, lag=0).state == "Empty"


@with_each_security
@pytest.mark.asyncio
async def test_aiokafka_runs_while_the_test_waits(kafka: Kafka, _: str) -> None:
    async def service() -> None:
        config = {"group_id": "billing", "auto_offset_reset": "earliest", **kafka.client_kwargs()}
        async with AIOKafkaConsumer("orders", **config) as consumer:
            async with AIOKafkaProducer(enable_idempotence=True, **kafka.client_kwargs()) as producer:
                order = await consumer.getone()
                await producer.send_and_wait("invoices", order.value.upper())
                await consumer.commit()

    kafka.create_topics(["invoices"])
    kafka.produce("orders", "paid")
    fault = kafka.faults.error("Produce", "NOT_ENOUGH_REPLICAS", topic="invoices", times=1)
    running = asyncio.create_task(service())
    await kafka.aio.hit(fault, timeout=30)
    assert (await kafka.aio.messages("invoices", until=1))[0].value == "PAID"
    assert (await kafka.aio.raw_messages("invoices"))[0].value == b"PAID"
    await kafka.aio.wait_for_group("billing", lag=0)
    await running


@pytest.mark.kafka(users=USERS, acls=[{"user": "second_user", "operations": ["Write"], "topic": "orders"}])
def test_each_user_has_its_acls(kafka: Kafka) -> None:
    assert write(kafka, "denied") == "TOPIC_AUTHORIZATION_FAILED"
    assert write(kafka, "allowed", "second_user") is None
    assert values(kafka) == ["allowed"]


def test_a_fault_affects_its_client_until_its_block_ends(kafka: Kafka) -> None:
    with kafka.faults.error("Produce", "MESSAGE_TOO_LARGE", client_id="rdkafka"):
        assert write(kafka, "rejected") == "MSG_SIZE_TOO_LARGE"
        assert write(kafka, "of another", None, **{"client.id": "other"}) is None
    with kafka.faults.fill_disk():
        assert write(kafka, "no space", retries=0) == "KAFKA_STORAGE_ERROR"
    kafka.faults.restart_broker()
    assert write(kafka, "again") is None
    assert values(kafka) == ["of another", "again"]


def test_a_delay_is_in_seconds_and_connections_close(kafka: Kafka) -> None:
    producer = Producer(kafka.client_config())
    kafka.faults.delay("Produce", 1.5)
    began = time.monotonic()
    producer.produce("orders", "slow")
    assert producer.flush(30) == 0
    assert time.monotonic() - began > 1.4
    assert kafka.faults.close_connections(topic="other") == 0
    assert kafka.faults.close_connections(topic="orders") > 0


@pytest.mark.kafka(chaos={"seed": 7})
def test_chaos_injects_faults_until_it_is_stopped(kafka: Kafka) -> None:
    producer = Producer({**kafka.client_config(), "enable.idempotence": True, "reconnect.backoff.max.ms": 200})

    def write_one() -> None:
        producer.produce("orders", "paid")
        assert producer.flush(60) == 0

    while not kafka.chaos.report().events:
        assert len(values(kafka)) < 200, "no fault was injected"
        write_one()
    kafka.chaos.stop()
    report = kafka.chaos.report()
    assert report.seed == 7 and report.events[0] in report.text
    for _ in range(50):
        write_one()
    assert kafka.chaos.report() == report
