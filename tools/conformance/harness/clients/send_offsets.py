"""Works around a bug of librdkafka: send_offsets_to_transaction can ignore its timeout and block for good.

That happens if the group's coordinator has left the metadata (https://github.com/confluentinc/librdkafka/issues/5511).
"""
import threading
from concurrent import futures

from confluent_kafka import KafkaException

# The producer of each call that is blocked. It keeps connecting, and so needs a new password too.
blocked_producers = {}


def send_offsets(producer, offsets, group, timeout_seconds):
    """Raises TimeoutError if the call does not return in time. The caller must then replace the producer."""
    outcome = futures.Future()

    def call():
        try:
            producer.send_offsets_to_transaction(offsets, group, timeout_seconds)
            outcome.set_result(None)
        except KafkaException as exception:
            # The exception's traceback would form a reference cycle with the producer. A discarded producer would then
            # keep connecting until Python's next full garbage collection, even after its password has changed.
            outcome.set_result(exception.args[0])
        except Exception as exception:
            outcome.set_exception(exception)

    # A daemon thread does not delay the exit of the process.
    threading.Thread(target=call, daemon=True).start()
    if futures.wait([outcome], timeout_seconds).not_done:
        blocked_producers[outcome] = producer
        outcome.add_done_callback(blocked_producers.pop)
        raise TimeoutError("send_offsets_to_transaction did not return")
    kafka_error = outcome.result()
    if kafka_error is not None:
        raise KafkaException(kafka_error)
