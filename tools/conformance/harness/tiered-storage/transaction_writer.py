"""Writes one transaction for each line `NUMBER RECORDS commit|abort` of stdin, through librdkafka (confluent-kafka).

Record I of a transaction has the key `NUMBER:I` and goes to partition I modulo the number of partitions. For each line
the program prints `committed`, `aborted`, or `unknown` if the producer failed before it learned the outcome.
"""
import json
import os
import random
import sys

from confluent_kafka import KafkaException, Producer

bootstrap, topic, transactional_id = sys.argv[1:4]
partitions, record_bytes = map(int, sys.argv[4:6])
random.seed(os.environ.get("CONFORMANCE_SEED", "1") + transactional_id)
VALUES = [random.randbytes(record_bytes // 2).hex().encode() for _ in range(97)]


def retry(call):
    while True:
        try:
            return call(30)
        except KafkaException as exception:
            if not exception.args[0].retriable():
                raise


def new_producer():
    producer = Producer(
        {
            "bootstrap.servers": bootstrap,
            "transactional.id": transactional_id,
            "transaction.timeout.ms": 30_000,
            "batch.size": 256 * 1024,
            "retry.backoff.max.ms": 200,
            "reconnect.backoff.max.ms": 200,
            **json.loads(os.environ.get("CONFORMANCE_CLIENT_SECURITY", "{}")),
        }
    )
    retry(producer.init_transactions)
    return producer


def transact(producer, number, records, is_committed):
    try:
        producer.begin_transaction()
        for index in range(records):
            producer.produce(topic, VALUES[index % len(VALUES)], f"{number}:{index}", partition=index % partitions)
        # Without the flush, an abort would discard the records before they reach the log.
        producer.flush(30)
        if is_committed:
            retry(producer.commit_transaction)
            return "committed"
    except KafkaException as exception:
        if not exception.args[0].txn_requires_abort():
            raise
    retry(producer.abort_transaction)
    return "aborted"


def main():
    producer = new_producer()
    for line in sys.stdin:
        number, records, ending = line.split()
        try:
            outcome = transact(producer, number, int(records), ending == "commit")
        except KafkaException:
            outcome = "unknown"
            producer = new_producer()
        print(outcome, flush=True)


main()
