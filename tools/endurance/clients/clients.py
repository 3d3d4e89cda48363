"""Runs the librdkafka clients of workload.ts, each in a thread: clients.py WORKLOAD.json.

They behave like the Java clients, print their history, and read the commands "pause-ms N" and "stop-writing" from stdin.
All timeouts but message.timeout.ms are the defaults.
"""
import faulthandler
import json
import os
import random
import signal
import sys
import threading
import time
import zlib
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

sys.path.append(str(Path(__file__).parents[2] / "conformance" / "harness" / "clients"))
from send_offsets import blocked_producers, send_offsets

workload = json.loads(Path(sys.argv[1]).read_text())
stopped_writing = threading.Event()
pause_seconds = workload["pauseMs"] / 1000
RECORDS_PER_ROUND = 6
FAILURES = (KafkaException, BufferError, TimeoutError)
LETTERS = random.randbytes(1_000_000).hex().encode()
printing = threading.Lock()


def now_ms():
    return int(time.time() * 1000)


def record(entry_type, client, **fields):
    """Prints an entry of the history; history.ts describes them."""
    line = json.dumps({"type": entry_type, "client": client, "at": now_ms(), **fields})
    with printing:
        sys.stdout.write(line + "\n")
        sys.stdout.flush()


def password():
    return Path(workload["passwordFile"]).read_text()


def id_header(producer, sequence, value):
    return [("id", f"{producer}/{sequence}/{zlib.crc32(value or b'')}")]


def position(message):
    # A record has no offset if only the response to a later batch has shown that it was written.
    offset = -1 if message.offset() is None else message.offset()
    return {"topic": message.topic(), "partition": message.partition(), "offset": offset}


class Client:
    def __init__(self, definition):
        self.definition = definition
        self.name = definition["name"]
        self.group = definition.get("group")
        self.password = password()
        self.producer = None
        self.consumer = None

    def connection(self):
        return {
            "client.id": self.name,
            "bootstrap.servers": workload["bootstrap"],
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": workload["caFile"],
            "sasl.mechanism": "SCRAM-SHA-512",
            "sasl.username": workload["user"],
            "sasl.password": self.password,
        }

    def new_producer(self, settings):
        limits = {"message.timeout.ms": 900_000, "message.max.bytes": 1_048_576}
        return Producer({**self.connection(), **limits, **settings})

    def subscribe(self, **callbacks):
        settings = {
            **self.connection(),
            "group.id": self.group,
            "group.protocol": self.definition["protocol"],
            "enable.auto.commit": False,
            "auto.offset.reset": "earliest",
            "isolation.level": "read_committed",
        }
        self.consumer = Consumer(settings)
        self.consumer.subscribe(self.definition["topics"], **callbacks)

    def poll(self):
        """Returns the next records, and the offsets that follow them."""
        messages = []
        offsets = {}
        for message in self.consumer.consume(5_000, 0.1):
            if message.error() is not None:
                record("error", self.name, message=str(message.error()))
                continue
            producer, sequence, crc = message.headers()[-1][1].decode().split("/")
            if int(crc) != zlib.crc32(message.value() or b""):
                record("violation", self.name, message=f"corrupt value in {position(message)}")
            origin = {"producer": producer, "sequence": int(sequence), "sentAt": message.timestamp()[1]}
            record("read", self.name, group=self.group, **position(message), **origin)
            messages.append(message)
            offsets[message.topic(), message.partition()] = message.offset() + 1
        return messages, [TopicPartition(*partition, offset) for partition, offset in offsets.items()]

    def committed(self, offsets):
        for each in offsets:
            if each.error is None:
                record("commit", self.name, group=self.group, topic=each.topic, partition=each.partition, offset=each.offset)

    def follow_password(self):
        if password() == self.password:
            return
        self.password = password()
        for handle in [self.producer, self.consumer, *blocked_producers.values()]:
            if handle is not None:
                handle.set_sasl_credentials(workload["user"], self.password)

    def run(self):
        while True:
            try:
                self.follow_password()
                self.round()
            except FAILURES as error:
                record("error", self.name, message=str(error))
                time.sleep(pause_seconds)


class ProducerClient(Client):
    def __init__(self, definition):
        super().__init__(definition)
        is_idempotent = definition["acks"] == "all"
        settings = {"compression.type": definition["codec"], "acks": definition["acks"], "enable.idempotence": is_idempotent}
        self.producer = self.new_producer(settings)
        self.topic = definition["output"]
        self.partitions = workload["topics"][self.topic]["partitions"]
        self.sequence = 0

    def round(self):
        if stopped_writing.is_set():
            self.producer.flush()
            record("flushed", self.name)
            threading.Event().wait()
        for _ in range(RECORDS_PER_ROUND):
            self.sequence += 1
            self.send(self.sequence - 1)
        ends = time.monotonic() + pause_seconds
        while time.monotonic() < ends:
            self.producer.poll(max(0.001, ends - time.monotonic()))

    def send(self, sequence):
        start = random.randrange(1_000_000)
        value = LETTERS[start : start + self.size(sequence)]
        partition = sequence // RECORDS_PER_ROUND % self.partitions
        details = {"producer": self.name, "sequence": sequence, "sentAt": now_ms()}
        key = None
        if "keys" in self.definition:
            # Some keys change all the time, and others once in many minutes.
            number = int(self.definition["keys"] ** random.random())
            key = str(number)
            partition = number % self.partitions
            value = None if random.random() < 0.1 else value
            details.update(key=key, isTombstone=value is None)

        def delivered(error, message):
            if error is not None:
                return record("violation", self.name, message=f"failed to send a record to {self.topic}-{partition}: {error}")
            record("ack", self.name, **position(message), **details, bytes=len(value or b""))

        headers = id_header(self.name, sequence, value)
        self.producer.produce(self.topic, value, key, partition, delivered, timestamp=details["sentAt"], headers=headers)

    def size(self, sequence):
        is_large = self.definition.get("isLarge", False)
        if is_large and sequence % 401 == len(self.name) * 11:
            return 1_000_000
        return int(10 * (2_000 if is_large else 200) ** random.random())


class ConsumerClient(Client):
    def __init__(self, definition):
        super().__init__(definition)
        self.subscribe()

    def round(self):
        _, offsets = self.poll()
        if offsets:
            self.committed(self.consumer.commit(offsets=offsets, asynchronous=False))
        time.sleep(self.definition.get("pauseMs", pause_seconds * 1000) / 1000)


class PipelineClient(Client):
    """Replaces its producer after any error. The new producer's init_transactions decides the open transaction.

    It also does so when it has lost its partitions. After an outage that long, the group waits 45 s for the lost
    member, and the bug that send_offsets.py describes would then block the old producer for another 30 s.
    """

    TIMEOUT_SECONDS = 30

    def __init__(self, definition):
        super().__init__(definition)
        self.subscribe(on_lost=self.discard_producer)
        self.transactions = 0

    def discard_producer(self, *_):
        self.producer = None

    def round(self):
        try:
            if self.producer is None:
                self.restart()
            messages, offsets = self.poll()
            if messages and self.producer is not None:
                self.copy(messages, offsets)
            time.sleep(pause_seconds)
        except FAILURES:
            self.discard_producer()
            raise

    def restart(self):
        self.producer = self.new_producer({"transactional.id": self.group, "message.timeout.ms": 60_000})
        self.producer.init_transactions(self.TIMEOUT_SECONDS)
        assigned = self.consumer.assignment()
        for each in self.consumer.committed(assigned, self.TIMEOUT_SECONDS) if assigned else []:
            if each.error is not None:
                raise KafkaException(each.error)
            self.consumer.seek(TopicPartition(each.topic, each.partition, max(each.offset, 0)))

    def copy(self, messages, offsets):
        self.transactions += 1
        if self.transactions % 5 == 0:
            self.send(messages, lambda message: id_header("aborted", self.transactions, message.value()))
            self.producer.flush(self.TIMEOUT_SECONDS)
            self.producer.abort_transaction(self.TIMEOUT_SECONDS)
        self.send(messages, lambda message: message.headers())
        send_offsets(self.producer, offsets, self.consumer.consumer_group_metadata(), self.TIMEOUT_SECONDS)
        self.producer.commit_transaction(self.TIMEOUT_SECONDS)
        self.committed(offsets)

    def send(self, messages, headers_of):
        self.producer.begin_transaction()
        for message in messages:
            copied = {"partition": message.partition(), "timestamp": message.timestamp()[1], "headers": headers_of(message)}
            self.producer.produce(self.definition["output"], message.value(), **copied)


KINDS = {"producer": ProducerClient, "consumer": ConsumerClient, "pipeline": PipelineClient}

# As in Java, SIGQUIT prints the stack of every thread.
faulthandler.register(signal.SIGQUIT)
for definition in workload["clients"]:
    if definition["library"] == "librdkafka":
        threading.Thread(target=KINDS[definition["kind"]](definition).run, daemon=True).start()
        # Dozens of TLS and SCRAM handshakes at once would time out on two cores.
        time.sleep(1)
for command in sys.stdin:
    if command.startswith("pause-ms "):
        pause_seconds = int(command.split()[1]) / 1000
    if command.strip() == "stop-writing":
        stopped_writing.set()
os._exit(0)
