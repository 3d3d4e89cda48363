"""Reads one topic and writes another in transactions, offsets included, through librdkafka (confluent-kafka).

Every record of --input is written to --output once, as it is. Now and then what a transaction would write is marked `aborted`
and the transaction is aborted, then done again correctly: no read_committed consumer may see a mark. Ends on
SIGTERM, with a line of JSON that reports how many transactions were committed and aborted.
"""
import argparse
import json
import signal
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

from send_offsets import send_offsets

TRANSACTION_TIMEOUT_SECONDS = 10
QUICK = {
    "retry.backoff.ms": 20,
    "retry.backoff.max.ms": 100,
    "reconnect.backoff.ms": 20,
    "reconnect.backoff.max.ms": 200,
    "topic.metadata.refresh.fast.interval.ms": 50,
    "metadata.recovery.strategy": "none",
}


class Pipeline:
    def __init__(self, args):
        self.args = args
        self.counts = {"committed": 0, "aborted": 0, "restarts": 0}
        self.running = True
        self.consumer = Consumer(
            {
                **QUICK,
                "bootstrap.servers": args.bootstrap,
                "group.id": args.group,
                "enable.auto.commit": False,
                "auto.offset.reset": "earliest",
                "isolation.level": "read_committed",
                "session.timeout.ms": 6000,
                **args.set,
            }
        )
        self.consumer.subscribe([args.input])
        self.producer = self.new_producer()

    def new_producer(self):
        producer = Producer(
            {
                **QUICK,
                "bootstrap.servers": self.args.bootstrap,
                "transactional.id": self.args.id,
                "transaction.timeout.ms": TRANSACTION_TIMEOUT_SECONDS * 1000,
                "message.timeout.ms": TRANSACTION_TIMEOUT_SECONDS * 1000,
                "linger.ms": 1,
                **self.args.set,
            }
        )
        producer.init_transactions(60)
        return producer

    def run(self):
        print("started", flush=True)
        attempt = 0
        while self.running:
            messages = [m for m in self.consumer.consume(self.args.records, 0.2) if m.error() is None]
            if not messages:
                continue
            attempt += 1
            is_bad = attempt % 5 == 0
            try:
                self.transact(messages, is_bad)
            except KafkaException as exception:
                self.recover(exception.args[0])
            except BufferError:
                self.abort()
            except TimeoutError as error:
                print(error, file=sys.stderr, flush=True)
                self.restart()
        self.consumer.close()
        print(json.dumps(self.counts), flush=True)

    def transact(self, messages, is_bad):
        self.producer.begin_transaction()
        for message in messages:
            value = b"aborted" if is_bad else message.value()
            self.producer.produce(self.args.output, value=value, partition=message.partition())
        if is_bad:
            self.producer.flush(10)
            self.abort()
            return
        assigned = self.consumer.assignment()
        positions = [each for each in self.consumer.position(assigned) if each.offset >= 0]
        send_offsets(self.producer, positions, self.consumer.consumer_group_metadata(), TRANSACTION_TIMEOUT_SECONDS)
        self.retry(lambda: self.producer.commit_transaction(30))
        self.counts["committed"] += 1

    def retry(self, call):
        while True:
            try:
                return call()
            except KafkaException as exception:
                if not exception.args[0].retriable():
                    raise

    def abort(self):
        self.retry(lambda: self.producer.abort_transaction(30))
        self.counts["aborted"] += 1
        self.rewind()

    def rewind(self):
        """Back to what the group has committed, since what was read after it has come to nothing."""
        assigned = self.consumer.assignment()
        committed = self.retry(lambda: self.consumer.committed(assigned, 30)) if assigned else []
        for each in committed:
            self.consumer.seek(TopicPartition(each.topic, each.partition, max(each.offset, 0)))

    def recover(self, error):
        print(f"{error.name()}: {error.str()}", file=sys.stderr, flush=True)
        if error.txn_requires_abort():
            try:
                return self.abort()
            except KafkaException as exception:
                print(f"abort: {exception.args[0].str()}", file=sys.stderr, flush=True)
        self.restart()

    def restart(self):
        self.counts["restarts"] += 1
        self.producer = self.new_producer()
        self.rewind()


def main():
    parser = argparse.ArgumentParser()
    for name in ["bootstrap", "input", "output", "group", "id"]:
        parser.add_argument(f"--{name}", required=True)
    parser.add_argument("--records", type=int, required=True, help="most records of a transaction")
    parser.add_argument("--set", type=json.loads, default={}, help="more keys of both clients, as JSON")
    pipeline = Pipeline(parser.parse_args())

    def stop(*_):
        pipeline.running = False

    signal.signal(signal.SIGTERM, stop)
    pipeline.run()


if __name__ == "__main__":
    main()
