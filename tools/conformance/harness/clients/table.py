"""Writes the rows of a table over and over through librdkafka (confluent-kafka), idempotent, acks=all.

One of `--producers`, number `--producer`, has every n-th of the keys from 0 to `--keys`. In round r each gets the value r,
padded with dots; in the last round every tenth key is deleted. Exits with 1 when a record was not acknowledged.
"""
import argparse
import json
import os
import sys

from confluent_kafka import Producer

SECURITY = json.loads(os.environ.get("CONFORMANCE_CLIENT_SECURITY", "{}"))
VALUE_BYTES = 80


def arguments():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bootstrap", required=True)
    parser.add_argument("--topic", required=True)
    parser.add_argument("--producer", type=int, required=True)
    parser.add_argument("--producers", type=int, required=True)
    parser.add_argument("--keys", type=int, required=True)
    parser.add_argument("--rounds", type=int, required=True)
    parser.add_argument("--codec", default="none")
    return parser.parse_args()


def main():
    args = arguments()
    failures = []

    def delivered(error, message):
        if error is not None:
            failures.append(f"{message.key()}: {error}")

    producer = Producer(
        {
            "bootstrap.servers": args.bootstrap,
            **SECURITY,
            "enable.idempotence": True,
            "acks": "all",
            # See load.py.
            "max.in.flight": 1,
            "metadata.recovery.strategy": "none",
            "compression.type": args.codec,
            "batch.num.messages": 500,
            "linger.ms": 5,
            "message.timeout.ms": 120000,
            "reconnect.backoff.max.ms": 200,
            "topic.metadata.refresh.fast.interval.ms": 50,
        }
    )
    for number in range(1, args.rounds + 1):
        value = str(number).ljust(VALUE_BYTES, ".")
        for key in range(args.producer, args.keys, args.producers):
            is_deleted = number == args.rounds and key % 10 == 0
            while True:
                try:
                    producer.produce(
                        args.topic, None if is_deleted else value, str(key), on_delivery=delivered
                    )
                    break
                except BufferError:
                    producer.poll(0.1)
            producer.poll(0)
    left = producer.flush(120)
    if left > 0 or failures:
        sys.exit(f"{left} records waiting, {len(failures)} failed: {failures[:3]}")


if __name__ == "__main__":
    main()
