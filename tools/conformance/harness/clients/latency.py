"""How long librdkafka (confluent-kafka) waits for acknowledgements: acks=all, linger.ms=0, one record after the other at a
steady rate, with no limit on requests in flight. Prints one line of JSON: records sent and failed, and milliseconds from
produce() to the delivery report as percentiles.
"""
import argparse
import json
import os
import time

from confluent_kafka import Producer

SECURITY = json.loads(os.environ.get("CONFORMANCE_CLIENT_SECURITY", "{}"))
VALUE = b"x" * 100


def arguments():
    parser = argparse.ArgumentParser()
    parser.add_argument("--bootstrap", required=True)
    parser.add_argument("--topic", required=True)
    parser.add_argument("--rate", type=int, required=True, help="records per second")
    parser.add_argument("--seconds", type=float, required=True)
    parser.add_argument("--warm-up-seconds", type=float, default=2, help="not counted")
    return parser.parse_args()


def main():
    args = arguments()
    producer = Producer({"bootstrap.servers": args.bootstrap, **SECURITY, "acks": "all", "linger.ms": 0})
    took = []
    failures = []

    def report(sent, is_counted):
        def on_delivery(error, _message):
            if error is not None:
                failures.append(error.name())
            elif is_counted:
                took.append((time.monotonic() - sent) * 1000)

        return on_delivery

    started = time.monotonic()
    count = 0
    while (elapsed := time.monotonic() - started) < args.warm_up_seconds + args.seconds:
        while count < elapsed * args.rate:
            callback = report(time.monotonic(), elapsed >= args.warm_up_seconds)
            producer.produce(args.topic, value=VALUE, on_delivery=callback)
            count += 1
        producer.poll(0.0005)
    pending = producer.flush(90)
    took.sort()

    def percentile(share):
        return round(took[min(len(took) - 1, int(len(took) * share))], 2) if took else None

    summary = {"sent": count, "failed": len(failures) + pending, "errors": sorted(set(failures))}
    print(json.dumps({**summary, "p50": percentile(0.5), "p99": percentile(0.99), "max": percentile(1)}))


if __name__ == "__main__":
    main()
