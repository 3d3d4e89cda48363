"""Arguments: IMAGE default|kraft VALUE. Starts the image, produces the value, and prints what a group consumes."""
import sys

from confluent_kafka import Consumer, Producer
from testcontainers.community.kafka import KafkaContainer

image, mode, value = sys.argv[1:]
container = KafkaContainer(image)
with container.with_kraft() if mode == "kraft" else container as kafka:
    config = {"bootstrap.servers": kafka.get_bootstrap_server()}
    producer = Producer(config)
    producer.produce("orders", value)
    assert producer.flush(60) == 0
    consumer = Consumer({**config, "group.id": "billing", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    print(consumer.poll(60).value().decode())
    consumer.close()
