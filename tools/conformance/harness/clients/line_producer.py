"""An idempotent librdkafka producer: sends a record for each `TOPIC BYTES` line of stdin, and prints `ok` or the error.

With a transactional id as the second argument, each record is a transaction.
"""
import json
import os
import sys

from confluent_kafka import Producer

SECURITY = json.loads(os.environ.get("CONFORMANCE_CLIENT_SECURITY", "{}"))
TRANSACTIONAL = {"transactional.id": sys.argv[2]} if len(sys.argv) > 2 else {}
producer = Producer(
    {"bootstrap.servers": sys.argv[1], **SECURITY, **TRANSACTIONAL, "enable.idempotence": True, "message.timeout.ms": 60000}
)
if TRANSACTIONAL:
    producer.init_transactions()
for line in sys.stdin:
    topic, size = line.split()
    errors = []
    if TRANSACTIONAL:
        producer.begin_transaction()
    producer.produce(topic, b"x" * int(size), key=b"k", on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if TRANSACTIONAL and errors[0] is None:
        producer.commit_transaction()
    print(errors[0] or "ok", flush=True)
