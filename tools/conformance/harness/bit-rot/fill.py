"""Fills the topics of the case storage/bit-rot through librdkafka (confluent-kafka). The argument is the bootstrap address.

Each batch has five records and is one second younger than the one before, so that segment.ms sets the size of a segment.
"""
import json
import os
import sys
import time

from confluent_kafka import Producer

SECURITY = json.loads(os.environ.get("CONFORMANCE_CLIENT_SECURITY", "{}"))
BATCHES = 150
START_MS = int(time.time() * 1000) - 3_600_000


def fill(topic, key_of=lambda batch, record: f"{batch}-{record}", batches=BATCHES, settings=None):
    failures = []
    producer = Producer({"bootstrap.servers": sys.argv[1], **SECURITY, "enable.idempotence": True, **(settings or {})})
    is_transactional = "transactional.id" in (settings or {})
    if is_transactional:
        producer.init_transactions(60)
    for batch in range(batches):
        if is_transactional and batch % 5 == 0:
            producer.begin_transaction()
        for record in range(5):
            producer.produce(
                topic,
                f"{topic}-{batch}-{record}".ljust(80, "."),
                key_of(batch, record),
                partition=0,
                # Markers have the broker's time, so a transactional topic rolls only on timestamps after it.
                timestamp=START_MS + batch * 1000 + (3_600_000 if is_transactional else 0),
                on_delivery=lambda error, _: error and failures.append(error),
            )
        if producer.flush(60) > 0 or failures:
            sys.exit(f"failed to write to {topic}: {failures[:3]}")
        if is_transactional and batch % 5 == 4:
            (producer.abort_transaction if batch % 15 == 9 else producer.commit_transaction)(60)


def compacted_key(batch, record):
    """Compaction removes every fourth batch, and one record of another fourth."""
    is_superseded = batch % 4 == 1 or (batch % 4 == 2 and record == 0)
    return f"shared-{record}" if is_superseded else f"{batch}-{record}"


fill("plain")
fill("compressed", settings={"compression.type": "zstd"})
fill("transactional", settings={"transactional.id": "bit-rot"})
fill("compacted", compacted_key)
fill("two-copies", batches=60)
