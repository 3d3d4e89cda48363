"""Reads the records of a topic, and waits for them."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from ._error import MilenaKafkaError
from ._options import Duration
from ._server import Call

Body = TypeVar("Body")
SHOWN_MAX = 10


@dataclass(frozen=True)
class Message(Generic[Body]):
    """A record as a `read_committed` consumer receives it. `timestamp` is in milliseconds since the Unix epoch."""

    partition: int
    offset: int
    timestamp: int
    key: Body | None
    value: Body | None
    headers: dict[str, Body | None]
    decode_error: str | None = None
    """Why a key or value with a schema id is text instead of decoded."""


def wait_for_messages(
    call: Call, topic: str, until: int | Callable[[list[Message[Any]]], object] | None, timeout: Duration, raw: bool
) -> list[Message[Any]]:
    """The predicate belongs to the test, so it is evaluated here, each time the server has returned all new records."""
    __tracebackhide__ = True
    messages: list[Message[Any]] = []
    next_offsets: dict[int, int] = {}

    def read(wait: Duration) -> Any:
        offsets = [next_offsets.get(partition) for partition in range(max(next_offsets, default=-1) + 1)]
        page = call("read", topic=topic, timeout=wait, raw=raw, **{"from": offsets})
        for index, record in enumerate(page["messages"]):
            decoding = page["decodings"][index] if "decodings" in page else {}
            messages.append(_present(record, decoding, raw))
            next_offsets[record["partition"]] = record["offset"] + 1
        return page

    def is_met_after(page: Any) -> bool:
        while page["hasMore"]:
            page = read(0)
        messages.sort(key=lambda message: message.partition)
        return bool(until(messages)) if callable(until) else len(messages) >= (until or 0)

    page, left = read(0), timeout
    if until is None and "missing" in page:
        raise MilenaKafkaError(page["missing"])
    while not is_met_after(page):
        if left == 0:
            wanted = "messages that satisfy the predicate" if callable(until) else f"{until} messages"
            shown = "".join(f"\n  {message!r:.500}" for message in messages[-SHOWN_MAX:])
            found = page.get("missing", f"{topic} has {len(messages)}{shown}")
            raise MilenaKafkaError(f"timed out waiting for {wanted}; {found}")
        page = read(left)
        left = max(0, page["leftMs"]) / 1000
    return messages


def _present(record: dict[str, Any], decoding: dict[str, str], raw: bool) -> Message[Any]:
    def content(data: bytes | None, decoded: str | None = None) -> Any:
        if decoded is not None:
            return json.loads(decoded)
        return data if raw or data is None else data.decode(errors="replace")

    return Message(
        partition=record["partition"],
        offset=record["offset"],
        timestamp=record["timestamp"],
        key=content(record["key"], decoding.get("key")),
        value=content(record["value"], decoding.get("value")),
        headers={name: content(data) for name, data in record["headers"].items()},
        decode_error=decoding.get("error"),
    )
