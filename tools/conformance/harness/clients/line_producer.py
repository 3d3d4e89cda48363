"""An idempotent librdkafka producer: sends a record for each `TOPIC BYTES` line of stdin, and prints `ok` or the error."""
import json
import os
import sys

from confluent_kafka import Producer

SECURITY = json.loads(os.environ.get("CONFORMANCE_CLIENT_SECURITY", "{}"))
producer = Producer({"bootstrap.servers": sys.argv[1], **SECURITY, "enable.idempotence": True, "message.timeout.ms": 60000})
for line in sys.stdin:
    topic, size = line.split()
    producer.produce(topic, b"x" * int(size), on_delivery=lambda error, _: print(error or "ok", flush=True))
    producer.flush()
