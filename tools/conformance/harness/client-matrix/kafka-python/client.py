"""kafka-python."""
import os
import sys

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import ConfigResource, ConfigResourceType
from kafka.structs import OffsetAndMetadata

sys.path.append(os.path.join(os.path.dirname(__file__), ".."))
from serve import SECURITY, Members, Missing, sasl_options, serve

CLASSIC_ONLY = "it speaks the classic group protocol only"


class Client(Members):
    def __init__(self, bootstrap):
        super().__init__()
        self.address = {"bootstrap_servers": bootstrap.split(",")}
        if SECURITY:
            self.address.update(sasl_options(), ssl_cafile=SECURITY["ssl.ca.location"])
        self.admin = KafkaAdminClient(**self.address)
        self.producers = {}

    def producer(self, **settings):
        key = tuple(settings.items())
        if key not in self.producers:
            self.producers[key] = KafkaProducer(**self.address, acks="all", linger_ms=1, **settings)
        return self.producers[key]

    def createTopic(self, topic, partitions, replicas):
        shape = {"num_partitions": partitions, "replication_factor": replicas}
        self.admin.create_topics({topic: shape}, wait_for_metadata=True)

    def topics(self):
        return self.admin.list_topics()

    def write(self, topic, values, codec="none", idempotent=False):
        compression = None if codec == "none" else codec
        producer = self.producer(compression_type=compression, enable_idempotence=idempotent)
        self.deliver(producer, topic, values)

    def deliver(self, producer, topic, values):
        for future in [producer.send(topic, value.encode()) for value in values]:
            future.get(timeout=60)

    def read(self, topic, committed=False):
        return self.read_from(topic, lambda consumer, each: consumer.beginning_offsets([each])[each], committed)

    def readSince(self, topic, timestamp):
        return self.read_from(topic, lambda consumer, each: consumer.offsets_for_times({each: timestamp})[each].offset)

    def read_from(self, topic, start, committed=False):
        isolation = "read_committed" if committed else "read_uncommitted"
        consumer = KafkaConsumer(**self.address, isolation_level=isolation)
        assigned = [TopicPartition(topic, each) for each in consumer.partitions_for_topic(topic)]
        consumer.assign(assigned)
        for each in assigned:
            consumer.seek(each, start(consumer, each))
        ends = consumer.end_offsets(assigned)
        values = []
        while any(consumer.position(each) < ends[each] for each in assigned):
            for records in consumer.poll(1000).values():
                values.extend(record.value.decode() for record in records)
        consumer.close()
        return values

    def read_as_member(self, group, topic, protocol):
        if protocol != "classic":
            raise Missing(CLASSIC_ONLY)

        def read(member):
            consumer = KafkaConsumer(
                topic, **self.address, group_id=group, auto_offset_reset="earliest", enable_auto_commit=False
            )
            while member.running:
                batches = consumer.poll(100)
                member.partitions = len(consumer.assignment())
                if batches:
                    consumer.commit()
                    member.values.extend(record.value.decode() for records in batches.values() for record in records)
            consumer.close()

        return read

    def transact(self, id, topic, values, commit, group, offset):
        producer = self.producers.get(id)
        if producer is None:
            producer = self.producers[id] = KafkaProducer(**self.address, transactional_id=id)
            producer.init_transactions()
        producer.begin_transaction()
        self.deliver(producer, topic, values)
        producer.send_offsets_to_transaction({TopicPartition(topic, 0): OffsetAndMetadata(offset, "", -1)}, group)
        (producer.commit_transaction if commit else producer.abort_transaction)()

    def committed(self, group, topic):
        consumer = KafkaConsumer(**self.address, group_id=group)
        offset = consumer.committed(TopicPartition(topic, 0))
        consumer.close()
        return offset

    def config(self, topic, key):
        found = self.admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, topic)], config_filter="all")
        return found["topic"][topic][key]["value"]

    def setConfig(self, topic, key, value):
        resource = ConfigResource(ConfigResourceType.TOPIC, topic, {key: value})
        response = self.admin.alter_configs([resource])["topic"][topic]
        if response != "OK":
            raise RuntimeError(response)

    def groups(self):
        return [group["group_id"] for group in self.admin.list_groups()]

    def deleteRecords(self, topic, before):
        self.admin.delete_records({TopicPartition(topic, 0): before})

    def deleteTopic(self, topic):
        self.admin.delete_topics([topic])


serve(Client(sys.argv[1]))
