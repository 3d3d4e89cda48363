"""aiokafka writes a record and reads it, logged in as the JSON of its one argument says."""
import asyncio
import json
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.abc import AbstractTokenProvider
from aiokafka.helpers import create_ssl_context

login = json.loads(sys.argv[1])


class Token(AbstractTokenProvider):
    async def token(self):
        return login["token"]


async def main():
    options = {
        "bootstrap_servers": login["address"],
        "security_protocol": "SASL_SSL" if "mechanism" in login else "SSL",
        "ssl_context": create_ssl_context(cafile=login["ca"], certfile=login.get("pem")),
        "sasl_mechanism": login.get("mechanism", "PLAIN"),
        "sasl_plain_username": login.get("user"),
        "sasl_plain_password": login.get("password"),
        "sasl_oauth_token_provider": Token(),
    }
    async with AIOKafkaProducer(**options) as producer:
        sent = await producer.send_and_wait(login["topic"], b"python", partition=0)
    async with AIOKafkaConsumer(**options) as consumer:
        partition = TopicPartition(login["topic"], 0)
        consumer.assign([partition])
        consumer.seek(partition, sent.offset)
        assert (await consumer.getone()).value == b"python"


asyncio.run(main())
