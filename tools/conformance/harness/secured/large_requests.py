"""Produces and consumes 1 MB records on long-lived librdkafka connections, and prints a JSON report.

The one argument is JSON: `seconds`, and `logins`, which maps a name to the settings of one producer and one consumer.
"""
import json
import os
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, Producer, TopicPartition

random.seed(os.environ.get("CONFORMANCE_SEED", "1"))

RECORD_BYTES = 1_000_000
SMALL_RECORDS = 5_000
options = json.loads(sys.argv[1])


def client_config(login):
    config = {"bootstrap.servers": login["address"], "ssl.ca.location": login["ca"]}
    if "pem" in login:
        pem = login["pem"]
        return config | {"security.protocol": "SSL", "ssl.certificate.location": pem, "ssl.key.location": pem}
    config |= {"security.protocol": "SASL_SSL", "sasl.mechanism": login["mechanism"]}
    if "token" in login:
        return config | {"oauth_cb": lambda _: (login["token"], time.time() + 3600)}
    return config | {"sasl.username": login["user"], "sasl.password": login["password"]}


def run(login):
    report = {"sent": 0, "acknowledged": 0, "consumed": 0, "errors": []}
    connects = {}

    def on_statistics(text):
        statistics = json.loads(text)
        for broker in statistics["brokers"].values():
            if broker["source"] == "learned":
                connects[statistics["type"]] = broker["connects"]

    def on_delivery(error, _):
        if error is None:
            report["acknowledged"] += 1
        else:
            report["errors"].append(str(error))

    config = client_config(login) | {
        "error_cb": lambda error: report["errors"].append(str(error)),
        "stats_cb": on_statistics,
        "statistics.interval.ms": 500,
    }
    # Without retries, a closed connection cannot go unnoticed.
    producer = Producer(config | {"retries": 0, "message.max.bytes": 1_048_576, "message.timeout.ms": 30_000})
    consumer = Consumer(config | {"group.id": login["topic"], "enable.auto.commit": False})
    consumer.assign([TopicPartition(login["topic"], 0, 0)])

    def round_trip(values):
        for value in values:
            producer.produce(login["topic"], value, partition=0, on_delivery=on_delivery)
        report["sent"] += len(values)
        producer.flush()
        for value in values if not report["errors"] else []:
            message = consumer.poll(30)
            if message is None or message.value() != value:
                return report["errors"].append(f"record {report['consumed']} was not consumed as it was produced")
            report["consumed"] += 1

    # librdkafka batches these into requests of about 1 MB.
    round_trip([random.randbytes(1_000) for _ in range(SMALL_RECORDS)])
    end = time.monotonic() + options["seconds"]
    while time.monotonic() < end and not report["errors"]:
        round_trip([random.randbytes(RECORD_BYTES)])
        time.sleep(1)
    consumer.close()
    return report | {"errors": report["errors"][:3], "connects": connects}


with ThreadPoolExecutor(len(options["logins"])) as pool:
    print(json.dumps(dict(zip(options["logins"], pool.map(run, options["logins"].values())))))
