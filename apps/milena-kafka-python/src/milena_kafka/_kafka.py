"""The handle of a running cluster."""

from __future__ import annotations

import asyncio
import os
import sys
import threading
from collections.abc import Callable, Coroutine, Sequence
from concurrent.futures import Future
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, ParamSpec, TypeVar

from ._client_kwargs import client_kwargs
from ._error import MilenaKafkaError
from ._faults import Chaos, Faults, RequestFault
from ._messages import Message, wait_for_messages
from ._options import DEFAULT_TIMEOUT, Duration, KafkaOptions, MessageInput, Topics, to_protocol
from ._server import Call, shared_server

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack

Parameters = ParamSpec("Parameters")
Result = TypeVar("Result")


@dataclass(frozen=True)
class Position:
    """Where a record was written."""

    partition: int
    offset: int


@dataclass(frozen=True)
class PartitionOffsets:
    """The leader of a partition, its log start and end offsets, and the committed offset of a group, if any."""

    partition: int
    leader: int
    start: int
    end: int
    committed: int | None


@dataclass(frozen=True)
class GroupMember:
    """A member of a consumer group, with its partitions by topic."""

    member_id: str
    client_id: str
    partitions: dict[str, list[int]]


@dataclass(frozen=True)
class Group:
    """A consumer group. `state` is as in Kafka's tools, and `lag` counts the records after the committed offsets."""

    state: str
    members: list[GroupMember]
    lag: int


class Clock:
    """Controls the brokers' clock. The clock of the test and of its clients is not affected."""

    def __init__(self, call: Call) -> None:
        self._call = call

    def advance(self, by: Duration) -> None:
        """Moves the clock forward instantly. Returns when expiration, retention and compaction have run."""
        self._call("clock.advance", by=by)

    def now(self) -> int:
        """Returns the brokers' time as a record timestamp: in milliseconds since the Unix epoch."""
        return int(self._call("clock.now"))


class Kafka:
    """A running cluster. Any thread may call its methods. Those that wait raise `MilenaKafkaError` at their timeout."""

    def __init__(self, options: KafkaOptions) -> None:
        """Use `start_kafka`."""
        __tracebackhide__ = True
        self._server = shared_server()
        self._started = self._server.call(None, "start", _with_chaos_seed(to_protocol(options)))
        self._is_stopped = False
        self._stopping = threading.Lock()
        self.brokers: list[str] = self._started["brokers"]
        """The `host:port` of each broker, in order of broker id."""
        self.bootstrap_servers = ",".join(self.brokers)
        self.faults = Faults(self._call)
        self.chaos = Chaos(self._call, options.get("chaos") not in (None, False))
        self.clock = Clock(self._call)
        self.aio = AsyncKafka(self)

    @property
    def schema_registry_url(self) -> str:
        """Base URL of the registry's REST API. Needs the option `schema_registry`."""
        if "schemaRegistryUrl" not in self._started:
            raise MilenaKafkaError("this Kafka has no schema registry; start it with schema_registry=True")
        return str(self._started["schemaRegistryUrl"])

    def client_config(self, user: str | None = None) -> dict[str, Any]:
        """Returns the configuration with which confluent-kafka connects as `user` (default: the first of `users`)."""
        users = self._started["userConfigs"]
        if user is not None and user not in users:
            raise MilenaKafkaError(f"there is no user {user}; the option users has {', '.join(users) or 'none'}")
        return dict(self._started["clientConfig"] if user is None else users[user])

    def client_kwargs(self, user: str | None = None) -> dict[str, Any]:
        """Returns what `client_config` does, as keyword arguments for the clients of aiokafka and kafka-python."""
        return client_kwargs(self.client_config(user))

    def create_topics(self, topics: Topics) -> None:
        """Creates topics, and returns when they accept writes."""
        self._call("createTopics", topics=topics)

    def produce(self, topic: str, messages: MessageInput | Sequence[MessageInput]) -> list[Position]:
        """Writes one record or a list of them, and creates the topic if needed."""
        written = self._call("produce", topic=topic, messages=messages)
        return [Position(each["partition"], each["offset"]) for each in written]

    def messages(
        self,
        topic: str,
        *,
        until: int | Callable[[list[Message[Any]]], object] | None = None,
        timeout: Duration = DEFAULT_TIMEOUT,
    ) -> list[Message[Any]]:
        """Reads the committed records as text, or decoded by their schema, ordered by partition and offset.

        `until` waits for at least that many records, or until a predicate is true of the list.
        """
        __tracebackhide__ = True
        return wait_for_messages(self._call, topic, until, timeout, raw=False)

    def raw_messages(
        self,
        topic: str,
        *,
        until: int | Callable[[list[Message[bytes]]], object] | None = None,
        timeout: Duration = DEFAULT_TIMEOUT,
    ) -> list[Message[bytes]]:
        """Reads the committed records as `messages` does, but as bytes."""
        __tracebackhide__ = True
        return wait_for_messages(self._call, topic, until, timeout, raw=True)

    def offsets(self, topic: str, *, group: str | None = None) -> list[PartitionOffsets]:
        """Returns the leader and the offsets of each partition, with the committed offsets of `group` if given."""
        return [
            PartitionOffsets(each["partition"], each["leader"], each["start"], each["end"], each.get("committed"))
            for each in self._call("offsets", topic=topic, group=group)
        ]

    def wait_for_group(
        self, group: str, *, members: int | None = None, lag: int | None = None, timeout: Duration = DEFAULT_TIMEOUT
    ) -> Group:
        """Waits until a group is not rebalancing, has exactly `members` members, and a lag of at most `lag` records.

        Without either, it waits for at least one member. Only committed offsets reduce the lag. It covers
        every topic that the group has subscribed to, also through a member that has left.
        """
        __tracebackhide__ = True
        found = self._call("waitForGroup", group=group, members=members, lag=lag, timeout=timeout)
        listed = [GroupMember(each["memberId"], each["clientId"], each["partitions"]) for each in found["members"]]
        return Group(found["state"], listed, found["lag"])

    def reset(self) -> None:
        """Undoes faults, resets the clock, restores the initial topics, and deletes other topics and empty groups.

        Clients stay connected, and the offsets of the initial topics keep increasing. Quotas and the configs of
        brokers and groups stay as they are.
        """
        self._call("reset")

    def stop(self) -> None:
        """Stops the cluster, as the end of its `with` block does. Calling it again has no effect."""
        with self._stopping:
            if not self._is_stopped and self._server.why_closed is None:
                if self.chaos.seed is not None and not self.chaos.is_reported:
                    print(self.chaos.text(), file=sys.stderr)
                self._call("stop")
            self._is_stopped = True

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop()

    def __repr__(self) -> str:
        return f"<Kafka at {self.bootstrap_servers}>"

    def _call(self, method: str, /, **params: object) -> Any:
        __tracebackhide__ = True
        if self._is_stopped and method == "fault.undo":
            return None
        return self._server.call(self._started["cluster"], method, to_protocol(params))


class AsyncKafka:
    """The methods that wait for clients, as coroutines, so that clients on the same event loop keep running."""

    def __init__(self, kafka: Kafka) -> None:
        self.messages = _in_thread(kafka.messages)
        self.raw_messages = _in_thread(kafka.raw_messages)
        self.wait_for_group = _in_thread(kafka.wait_for_group)
        self.hit = _in_thread(RequestFault.hit)


def start_kafka(**options: Unpack[KafkaOptions]) -> Kafka:
    """Starts a cluster, and returns when its topics accept writes. It ends with this process at the latest."""
    __tracebackhide__ = True
    return Kafka(options)


def _in_thread(function: Callable[Parameters, Result]) -> Callable[Parameters, Coroutine[Any, Any, Result]]:
    async def run(*args: Parameters.args, **kwargs: Parameters.kwargs) -> Result:
        outcome: Future[Result] = Future()

        def wait() -> None:
            if not outcome.set_running_or_notify_cancel():
                return
            try:
                outcome.set_result(function(*args, **kwargs))
            except BaseException as error:
                outcome.set_exception(error)

        # Not `asyncio.to_thread`: after a cancellation or Ctrl-C, closing the loop would wait for the timeout.
        threading.Thread(target=wait, name="milena-kafka wait", daemon=True).start()
        return await asyncio.wrap_future(outcome)

    return run


def _with_chaos_seed(options: dict[str, Any]) -> dict[str, Any]:
    seed = os.environ.get("MILENA_KAFKA_CHAOS_SEED")
    if not seed or options.get("chaos") not in (True, {}):
        return options
    if not seed.isdecimal():
        raise MilenaKafkaError(f"MILENA_KAFKA_CHAOS_SEED must be an integer from 0, got {seed}")
    return {**options, "chaos": {"seed": int(seed)}}
