"""An application on librdkafka. Its actions are described in situations.ts."""
import sys
from contextlib import closing
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer, TopicCollection, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).parents[2] / "client-matrix"))
from serve import serve

TIMEOUT_S = 50


class Application:
    def __init__(self, bootstrap):
        self.config = {"bootstrap.servers": bootstrap}
        self.producer = Producer({**self.config, "message.timeout.ms": TIMEOUT_S * 1000})
        self.admin = AdminClient(self.config)

    def consumer(self, group):
        config = {"group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False}
        return closing(Consumer({**self.config, **config}))

    def produce(self, topic, value):
        errors = []
        self.producer.produce(topic, value, on_delivery=lambda error, _: errors.append(error))
        self.producer.flush()
        if errors[0] is not None:
            raise KafkaException(errors[0])

    def subscribe(self, topic, group):
        self.consume(topic, group)

    def consume(self, topic, group):
        with self.consumer(group) as consumer:
            consumer.subscribe([topic])
            message = consumer.poll(TIMEOUT_S)
            if message is None:
                raise TimeoutError("no record")
            if message.error():
                raise KafkaException(message.error())
            consumer.commit(message, asynchronous=False)
            return message.value().decode()

    def committed(self, topic, group):
        with self.consumer(group) as consumer:
            return max(-1, consumer.committed([TopicPartition(topic, 0)], TIMEOUT_S)[0].offset)

    def transact(self, topic, value):
        producer = Producer({**self.config, "transactional.id": topic})
        producer.init_transactions(TIMEOUT_S)
        producer.begin_transaction()
        producer.produce(topic, value)
        producer.commit_transaction(TIMEOUT_S)

    def create(self, topic, replicas):
        self.admin.create_topics([NewTopic(topic, 1, replicas)])[topic].result()

    def describe(self, topic):
        return len(self.admin.describe_topics(TopicCollection([topic]))[topic].result().partitions)

    def delete(self, topic):
        self.admin.delete_topics([topic])[topic].result()


serve(Application(sys.argv[1]))
