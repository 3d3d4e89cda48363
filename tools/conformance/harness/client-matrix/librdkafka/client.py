"""librdkafka, by confluent-kafka."""
import os
import sys

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewTopic,
    ResourceType,
)

sys.path.append(os.path.join(os.path.dirname(__file__), ".."))
from serve import SECURITY, Members, serve


class Client(Members):
    def __init__(self, bootstrap):
        super().__init__()
        self.address = {"bootstrap.servers": bootstrap, **SECURITY}
        self.admin = AdminClient(self.address)
        self.producers = {}

    def producer(self, **settings):
        key = tuple(settings.items())
        if key not in self.producers:
            named = {name.replace("_", "."): value for name, value in settings.items()}
            self.producers[key] = Producer({**self.address, "acks": "all", "linger.ms": 1, **named})
        return self.producers[key]

    def consumer(self, **settings):
        named = {name.replace("_", "."): value for name, value in settings.items()}
        return Consumer({**self.address, "group.id": "none", "enable.auto.commit": False, **named})

    def createTopic(self, topic, partitions, replicas):
        self.admin.create_topics([NewTopic(topic, partitions, replicas)])[topic].result()

    def topics(self):
        return list(self.admin.list_topics(timeout=10).topics)

    def write(self, topic, values, codec="none", idempotent=False):
        producer = self.producer(compression_type=codec, enable_idempotence=idempotent)
        self.deliver(producer, topic, values)

    def deliver(self, producer, topic, values):
        errors = []
        for value in values:
            producer.produce(topic, value, on_delivery=lambda error, _: error and errors.append(error))
        left = producer.flush(60)
        if left or errors:
            raise RuntimeError(f"{left} records waiting, {errors[:1]}")

    def read(self, topic, committed=False):
        return self.read_from(topic, lambda consumer, partition: consumer.get_watermark_offsets(partition)[0], committed)

    def readSince(self, topic, timestamp):
        def since(consumer, partition):
            query = TopicPartition(partition.topic, partition.partition, timestamp)
            return consumer.offsets_for_times([query], 10)[0].offset

        return self.read_from(topic, since)

    def read_from(self, topic, start, committed=False):
        isolation = "read_committed" if committed else "read_uncommitted"
        consumer = self.consumer(isolation_level=isolation, enable_partition_eof=True)
        partitions = consumer.list_topics(topic, 10).topics[topic].partitions
        assigned = [TopicPartition(topic, number) for number in partitions]
        for partition in assigned:
            partition.offset = start(consumer, partition)
        consumer.assign(assigned)
        values, ended = [], 0
        while ended < len(assigned):
            message = consumer.poll(10)
            if message is None:
                raise RuntimeError("nothing within 10 s")
            if message.error() is None:
                values.append(message.value().decode())
            else:
                ended += 1
        consumer.close()
        return values

    def read_as_member(self, group, topic, protocol):
        def read(member):
            consumer = self.consumer(group_id=group, auto_offset_reset="earliest", group_protocol=protocol)
            consumer.subscribe([topic])
            while member.running:
                message = consumer.poll(0.1)
                member.partitions = len(consumer.assignment())
                if message is not None and message.error() is None:
                    consumer.commit(message, asynchronous=False)
                    member.values.append(message.value().decode())
            consumer.close()

        return read

    def transact(self, id, topic, values, commit, group, offset):
        producer = self.producers.get(id)
        if producer is None:
            producer = self.producers[id] = Producer({**self.address, "transactional.id": id})
            producer.init_transactions(30)
        consumer = self.consumer(group_id=group)
        producer.begin_transaction()
        self.deliver(producer, topic, values)
        offsets = [TopicPartition(topic, 0, offset)]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), 30)
        consumer.close()
        (producer.commit_transaction if commit else producer.abort_transaction)(30)

    def committed(self, group, topic):
        consumer = self.consumer(group_id=group)
        offset = consumer.committed([TopicPartition(topic, 0)], 30)[0].offset
        consumer.close()
        return offset

    def config(self, topic, key):
        resource = ConfigResource(ResourceType.TOPIC, topic)
        return self.admin.describe_configs([resource])[resource].result()[key].value

    def setConfig(self, topic, key, value):
        entry = ConfigEntry(key, value, incremental_operation=AlterConfigOpType.SET)
        resource = ConfigResource(ResourceType.TOPIC, topic, incremental_configs=[entry])
        self.admin.incremental_alter_configs([resource])[resource].result()

    def groups(self):
        return [group.group_id for group in self.admin.list_consumer_groups().result().valid]

    def deleteRecords(self, topic, before):
        partition = TopicPartition(topic, 0, before)
        self.admin.delete_records([partition])[partition].result()

    def deleteTopic(self, topic):
        self.admin.delete_topics([topic])[topic].result()


serve(Client(sys.argv[1]))
