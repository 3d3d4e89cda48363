"""aiokafka: its event loop runs in a thread of its own."""
import asyncio
import os
import sys
import threading

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewTopic, RecordsToDelete
from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType
from aiokafka.helpers import create_ssl_context

sys.path.append(os.path.join(os.path.dirname(__file__), ".."))
from serve import SECURITY, Members, Missing, sasl_options, serve

CLASSIC_ONLY = "it speaks the classic group protocol only"


def succeeded(responses, code):
    """Its administrator returns raw responses: an error code in them is not thrown."""
    codes = [code(each) for response in responses for each in response]
    if any(codes):
        raise RuntimeError(f"error codes {codes}")


class Client(Members):
    def __init__(self, bootstrap):
        super().__init__()
        self.address = {"bootstrap_servers": bootstrap}
        if SECURITY:
            self.address.update(sasl_options(), ssl_context=create_ssl_context(cafile=SECURITY["ssl.ca.location"]))
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()
        self.admin = self.wait(self.started(AIOKafkaAdminClient))
        self.producers = {}

    def wait(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result()

    async def started(self, kind, *args, **settings):
        made = kind(*args, **self.address, **settings)
        await made.start()
        return made

    def producer(self, **settings):
        key = tuple(settings.items())
        if key not in self.producers:
            self.producers[key] = self.wait(self.started(AIOKafkaProducer, acks="all", **settings))
        return self.producers[key]

    def createTopic(self, topic, partitions, replicas):
        response = self.wait(self.admin.create_topics([NewTopic(topic, partitions, replicas)]))
        succeeded([response.topic_errors], lambda error: error[1])

    def topics(self):
        return self.wait(self.admin.list_topics())

    def write(self, topic, values, codec="none", idempotent=False):
        compression = None if codec == "none" else codec
        self.wait(self.deliver(self.producer(compression_type=compression, enable_idempotence=idempotent), topic, values))

    async def deliver(self, producer, topic, values):
        sent = [await producer.send(topic, value.encode()) for value in values]
        await asyncio.gather(*sent)

    def read(self, topic, committed=False):
        async def start(consumer, each):
            return (await consumer.beginning_offsets([each]))[each]

        return self.wait(self.read_from(topic, start, committed))

    def readSince(self, topic, timestamp):
        async def since(consumer, each):
            return (await consumer.offsets_for_times({each: timestamp}))[each].offset

        return self.wait(self.read_from(topic, since))

    async def read_from(self, topic, start, committed=False):
        isolation = "read_committed" if committed else "read_uncommitted"
        consumer = await self.started(AIOKafkaConsumer, topic, isolation_level=isolation)
        assigned = list(consumer.assignment())
        for each in assigned:
            consumer.seek(each, await start(consumer, each))
        ends = await consumer.end_offsets(assigned)
        values = []
        while any([await consumer.position(each) < ends[each] for each in assigned]):
            for records in (await consumer.getmany(timeout_ms=200)).values():
                values.extend(record.value.decode() for record in records)
        await consumer.stop()
        return values

    def read_as_member(self, group, topic, protocol):
        if protocol != "classic":
            raise Missing(CLASSIC_ONLY)
        return lambda member: self.wait(self.consume(member, group, topic))

    async def consume(self, member, group, topic):
        settings = {"group_id": group, "auto_offset_reset": "earliest", "enable_auto_commit": False}
        consumer = await self.started(AIOKafkaConsumer, topic, **settings)
        while member.running:
            batches = await consumer.getmany(timeout_ms=100)
            member.partitions = len(consumer.assignment())
            if batches:
                await consumer.commit()
                member.values.extend(record.value.decode() for records in batches.values() for record in records)
        await consumer.stop()

    def transact(self, id, topic, values, commit, group, offset):
        producer = self.producer(transactional_id=id)

        async def transaction():
            await producer.begin_transaction()
            await self.deliver(producer, topic, values)
            await producer.send_offsets_to_transaction({TopicPartition(topic, 0): offset}, group)
            await (producer.commit_transaction if commit else producer.abort_transaction)()

        self.wait(transaction())

    def committed(self, group, topic):
        partition = TopicPartition(topic, 0)
        return self.wait(self.admin.list_consumer_group_offsets(group, partitions=[partition]))[partition].offset

    def config(self, topic, key):
        [response] = self.wait(self.admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, topic)]))
        return next(entry[1] for entry in response.resources[0][4] if entry[0] == key)

    def setConfig(self, topic, key, value):
        resource = ConfigResource(ConfigResourceType.TOPIC, topic, {key: value})
        responses = self.wait(self.admin.alter_configs([resource]))
        succeeded([response.resources for response in responses], lambda each: each[0])

    def groups(self):
        return [group[0] for group in self.wait(self.admin.list_consumer_groups())]

    def deleteRecords(self, topic, before):
        self.wait(self.admin.delete_records({TopicPartition(topic, 0): RecordsToDelete(before)}))

    def deleteTopic(self, topic):
        response = self.wait(self.admin.delete_topics([topic]))
        succeeded([response.topic_error_codes], lambda error: error[1])


serve(Client(sys.argv[1]))
