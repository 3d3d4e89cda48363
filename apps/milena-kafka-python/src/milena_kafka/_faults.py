"""Fault injection, and the controls of chaos mode."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, TypedDict

from ._error import MilenaKafkaError
from ._options import DEFAULT_TIMEOUT, Duration
from ._server import Call

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack


class Scope(TypedDict, total=False):
    """Selects the requests that match every field that is set."""

    client_id: str
    topic: str
    group: str
    broker: int


class Fault:
    """An injected fault. It is active until `undo`, the end of its `with` block, or `Kafka.reset`."""

    def __init__(self, call: Call, number: int) -> None:
        self._call = call
        self._number = number

    def undo(self) -> None:
        """Ends the fault. Calling it again has no effect."""
        self._call("fault.undo", fault=self._number)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *exception: object) -> None:
        self.undo()


class RequestFault(Fault):
    """An injected fault that affects matching requests."""

    def hit(self, times: int = 1, *, timeout: Duration = DEFAULT_TIMEOUT) -> None:
        """Waits until the fault has affected `times` requests in total."""
        self._call("fault.hit", fault=self._number, times=times, timeout=timeout)


class Faults:
    """Injects faults. APIs and errors have their names in Kafka's protocol: "Produce", "NOT_ENOUGH_REPLICAS".

    `times` limits the number of affected requests. Without it, a fault affects all of them until it is undone.
    """

    def __init__(self, call: Call) -> None:
        self._call = call

    def error(self, api: str, error: str, *, times: int | None = None, **scope: Unpack[Scope]) -> RequestFault:
        """Responds to matching requests with an error, without processing them."""
        return RequestFault(self._call, self._call("faults.error", api=api, error=error, times=times, **scope))

    def delay(self, api: str, by: Duration, *, times: int | None = None, **scope: Unpack[Scope]) -> RequestFault:
        """Processes matching requests, but delays their responses and later ones on the same connection."""
        return RequestFault(self._call, self._call("faults.delay", api=api, by=by, times=times, **scope))

    def drop_response(self, api: str, *, times: int | None = None, **scope: Unpack[Scope]) -> RequestFault:
        """Processes matching requests, then closes the connection, so that the client cannot know the outcome."""
        return RequestFault(self._call, self._call("faults.dropResponse", api=api, times=times, **scope))

    def close_connections(self, **scope: Unpack[Scope]) -> int:
        """Closes the connections that have sent a matching request, and returns their number."""
        return int(self._call("faults.closeConnections", **scope))

    def kill_broker(self, broker: int | None = None) -> Fault:
        """Kills a broker (default: the first) and waits until leadership has moved. Undoing the fault restarts it."""
        return Fault(self._call, self._call("faults.killBroker", broker=broker))

    def restart_broker(self, broker: int | None = None) -> None:
        """Kills a broker (default: the first) if it is running, starts it, and waits until it has caught up."""
        self._call("faults.restartBroker", broker=broker)

    def move_leader(self, topic: str, partition: int = 0, *, to: int | None = None) -> int:
        """Moves the leadership of a partition to broker `to`, or to any other ISR member. Returns the new leader."""
        return int(self._call("faults.moveLeader", topic=topic, partition=partition, to=to))

    def expire_member(self, group: str, *, client_id: str | None = None) -> int:
        """Removes all members of a group, or those of one client id, as a session timeout does. Returns how many."""
        return int(self._call("faults.expireMember", group=group, client_id=client_id))

    def fill_disk(self, broker: int | None = None) -> Fault:
        """Fills the disk of one broker (default: all). Produce requests fail with KAFKA_STORAGE_ERROR."""
        return Fault(self._call, self._call("faults.fillDisk", broker=broker))


@dataclass(frozen=True)
class ChaosReport:
    """What chaos mode has injected: a sentence for each fault in `events`, and all of it for a person in `text`."""

    seed: int
    events: list[str]
    text: str


class Chaos:
    """Controls chaos mode. If no report was requested, stopping the cluster prints it to stderr."""

    def __init__(self, call: Call, is_enabled: bool) -> None:
        self._call = call
        self.seed: int | None = call("chaos.report")["seed"] if is_enabled else None
        """None without the option `chaos`."""
        self.is_reported = False

    def stop(self) -> None:
        """Injects no more faults until the next `Kafka.reset`, and waits until every killed broker is back."""
        self._call("chaos.stop")

    def report(self) -> ChaosReport:
        """Returns the seed and the faults since the start or the last `Kafka.reset`."""
        report = self._call("chaos.report")
        self.is_reported = True
        return ChaosReport(report["seed"], report["events"], report["text"])

    def text(self) -> str:
        """Returns the text of the report, or only the seed if the cluster has stopped."""
        try:
            return str(self._call("chaos.report")["text"])
        except MilenaKafkaError:
            return f"The cluster has stopped. To repeat its faults, set MILENA_KAFKA_CHAOS_SEED={self.seed}."
