"""What a test passes in, and its conversion to the control protocol."""

import json
import os
import re
from collections.abc import Mapping, Sequence
from datetime import timedelta
from pathlib import Path
from typing import Any, Literal, TypeAlias, TypedDict

Duration: TypeAlias = float | timedelta | str
"""Seconds, a timedelta, or a number with its unit: "500ms", "30s", "5m", "2h", "7d"."""

Config: TypeAlias = Mapping[str, str | float | bool]

DEFAULT_TIMEOUT: Duration = 10
"""Default timeout of the methods that wait. It allows for the clients' first automatic commit, after 5 s."""


class NewMessage(TypedDict, total=False):
    """A record to write. A key, value or header is written as UTF-8 if it is a str, as it is if bytes, else as JSON.

    Without `partition`, the key is hashed as in the Java client. `timestamp` is in milliseconds since the Unix epoch.
    """

    key: object
    value: object
    headers: Mapping[str, object]
    partition: int
    timestamp: int


MessageInput: TypeAlias = NewMessage | str | bytes


class TopicOptions(TypedDict, total=False):
    """A topic to create, and the messages to write to it."""

    partitions: int
    replication_factor: int
    config: Config
    messages: Sequence[MessageInput]


Topics: TypeAlias = Mapping[str, TopicOptions | None] | list[str] | tuple[str, ...]


class TlsOptions(TypedDict, total=False):
    """With `client_certificates`, the users authenticate with certificates instead of SASL."""

    client_certificates: bool


class AclOptions(TypedDict, total=False):
    """The ACLs of `user` for `operations`, such as "Read", on one topic, group, transactional id or the cluster."""

    user: str
    operations: Sequence[str]
    topic: str
    group: str
    transactional_id: str
    cluster: Literal[True]
    prefixed: bool
    deny: bool


class ChaosOptions(TypedDict, total=False):
    """`seed` selects the faults. Default: the variable MILENA_KAFKA_CHAOS_SEED, or a random number."""

    seed: int


class NewSchema(TypedDict, total=False):
    """A schema, with the fields of a registration in Confluent's REST API."""

    schema: str | Mapping[str, Any]
    schema_type: Literal["AVRO", "JSON", "PROTOBUF"]
    references: Sequence[Mapping[str, str | int]]


class SchemaRegistryOptions(TypedDict, total=False):
    """The port of the registry, and the schemas to register at startup, by subject."""

    port: int
    subjects: Mapping[str, NewSchema | Sequence[NewSchema]]


class KafkaOptions(TypedDict, total=False):
    """The options of `start_kafka` and of the marker `kafka`: those of the npm package, in snake case."""

    topics: Topics
    brokers: int
    first_broker_id: int
    port: int
    host: str
    advertised_host: str
    tls: bool | TlsOptions
    users: Mapping[str, str] | list[str]
    acls: Sequence[AclOptions]
    chaos: bool | ChaosOptions
    data_dir: str | os.PathLike[str]
    config: Config
    env: Config
    development_defaults: bool
    schema_registry: bool | SchemaRegistryOptions
    log: Literal["debug", "info", "warn", "error"]


BYTES = (bytes, bytearray, memoryview)


def to_protocol(options: Any) -> Any:
    """Converts the names of options to camel case, at every depth. Names that the user chose stay as they are."""
    if isinstance(options, (list, tuple)):
        return [to_protocol(each) for each in options]
    if not isinstance(options, Mapping):
        return options
    return {
        re.sub(r"_(.)", lambda letter: letter[1].upper(), name): _option_value(name, value)
        for name, value in options.items()
        if value is not None
    }


def _option_value(name: str, value: Any) -> Any:
    if name in ("config", "env") and isinstance(value, Mapping):
        # The server would round an integer of 64 bits.
        return {key: str(each) if type(each) is int else each for key, each in value.items()}
    if name in ("config", "env", "users", "schema"):
        return value
    if name in ("topics", "subjects") and isinstance(value, Mapping):
        return {chosen: to_protocol(options) for chosen, options in value.items()}
    if name == "messages":
        return [_message(each) for each in ([value] if isinstance(value, (str, *BYTES, Mapping)) else value)]
    if name == "data_dir":
        return Path(value)
    if name in ("by", "timeout"):
        return _duration(value)
    return to_protocol(value)


def _duration(given: Duration) -> float | str:
    """Converts a duration to what the control protocol takes, in which a number means milliseconds."""
    if isinstance(given, str):
        return given
    return round(1000 * (given.total_seconds() if isinstance(given, timedelta) else given))


def _message(given: Any) -> Any:
    if not isinstance(given, Mapping):
        return given
    pairs = given.get("headers") or {}
    headers = {name: _content(value) for name, value in dict(pairs).items()}
    if len(headers) != len(pairs):
        raise ValueError("produce cannot write two headers with the same name; use a Kafka client")
    return {**given, "key": _content(given.get("key")), "value": _content(given.get("value")), "headers": headers}


def _content(given: object) -> object:
    """Writes JSON here, because the server would round an integer of 64 bits."""
    if given is None or isinstance(given, (str, *BYTES)):
        return given
    return json.dumps(given, separators=(",", ":"), ensure_ascii=False)
