"""The server process, and the client of its control protocol."""

import atexit
import base64
import contextlib
import itertools
import json
import os
import subprocess
import threading
from collections.abc import Iterator, Mapping
from pathlib import Path
from queue import SimpleQueue
from typing import Any, Protocol

from ._error import MilenaKafkaError
from ._node import find_node

BUNDLE = Path(__file__).parent / "_bundle"
# A cluster with a data directory syncs every partition before the server exits.
EXIT_TIMEOUT_S = 900


class Call(Protocol):
    """Runs a method of the control protocol on one cluster."""

    def __call__(self, method: str, /, **params: object) -> Any: ...


class Server:
    """Runs `milena-kafka --control`, which exits when its stdin closes. Any thread may call it."""

    def __init__(self) -> None:
        # In a session of its own, the server outlives Ctrl-C until the fixtures have been torn down.
        self._process = subprocess.Popen(
            [find_node(), str(BUNDLE / "main.js"), "--control"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            env=_environment(),
            start_new_session=True,
        )
        assert self._process.stdin is not None and self._process.stdout is not None
        self._stdin, self._stdout = self._process.stdin, self._process.stdout
        self._ids = itertools.count()
        self._writing = threading.Lock()
        self._is_in_line = False
        self._waiting: dict[int, SimpleQueue[dict[str, Any]]] = {}
        self.why_closed: str | None = None
        threading.Thread(target=self._read_responses, name="milena-kafka", daemon=True).start()
        atexit.register(self._close)
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(after_in_child=self._disown)

    def call(self, cluster: int | None, method: str, params: Mapping[str, object]) -> Any:
        """Sends a request and returns its result."""
        __tracebackhide__ = True
        responses: SimpleQueue[dict[str, Any]] = SimpleQueue()
        with self._writing:
            request = {"id": (id := next(self._ids)), "cluster": cluster, "method": method, "params": params}
            line = json.dumps(request, default=_encode, allow_nan=False)
            # Register first: the reader sets `why_closed` before it fails the waiting calls.
            self._waiting[id] = responses
            if self.why_closed is not None:
                raise MilenaKafkaError(self.why_closed)
            # If the server has exited, the reader reports it.
            with contextlib.suppress(OSError):
                # A signal handler may have raised in the middle of the previous line.
                start, self._is_in_line = "\n" if self._is_in_line else "", True
                self._stdin.write(f"{start}{line}\n".encode())
                self._stdin.flush()
                self._is_in_line = False
        response = responses.get()
        if "error" in response:
            raise MilenaKafkaError(response["error"])
        return response["result"]

    def _read_responses(self) -> None:
        try:
            # The greeting needs no check, because the wheel contains the server.
            for line in itertools.islice(_lines(self._stdout.fileno()), 1, None):
                response = json.loads(line, object_hook=_decode)
                # The id is null for the remains of a request whose sending was interrupted.
                if response["id"] is not None:
                    self._waiting.pop(response["id"]).put(response)
        finally:
            self._process.kill()
            self.why_closed = f"the milena-kafka server has exited with code {self._process.wait()}; see stderr"
            self._stdout.close()
            for responses in list(self._waiting.values()):
                responses.put({"error": self.why_closed})

    def _close(self) -> None:
        with contextlib.suppress(OSError):
            self._stdin.close()
        try:
            self._process.wait(EXIT_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self._process.kill()

    def _disown(self) -> None:
        """Gives up the pipe in a forked child, which would otherwise keep the server alive."""
        self.why_closed = "this Kafka belongs to the parent process; a forked child can use only its addresses"
        self._writing = threading.Lock()
        atexit.unregister(self._close)
        if not self._stdin.closed:
            with open(os.devnull, "wb") as nowhere:
                os.dup2(nowhere.fileno(), self._stdin.fileno(), inheritable=False)


_server: Server | None = None
_starting = threading.Lock()


def shared_server() -> Server:
    """Returns the server of this process. Starts it at the first call, and again if it has exited."""
    global _server
    with _starting:
        if _server is None or _server.why_closed is not None:
            _server = Server()
        return _server


def _environment() -> dict[str, str]:
    # NODE_OPTIONS is meant for the project's own programs, and can load their hooks.
    environment = {name: value for name, value in os.environ.items() if name != "NODE_OPTIONS"}
    # By default the server stores its compiled code beside the bundle, where pip would not uninstall it.
    with contextlib.suppress(RuntimeError):  # The user has no home directory.
        caches = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
        version = json.loads((BUNDLE / "package.json").read_bytes())["version"]
        environment.setdefault("MILENA_KAFKA_CACHE_DIR", str(caches / "milena-kafka" / version))
    return environment


def _lines(descriptor: int) -> Iterator[bytes]:
    """Reads without a buffered file, whose lock a forked child would inherit while this thread holds it."""
    incomplete: list[bytes] = []
    while chunk := os.read(descriptor, 2**16):
        *ends, rest = chunk.split(b"\n")
        for end in ends:
            yield b"".join([*incomplete, end])
            incomplete.clear()
        incomplete.append(rest)


def _encode(value: object) -> object:
    if isinstance(value, (bytes, bytearray, memoryview)):
        return {"$bytes": base64.b64encode(value).decode()}
    if isinstance(value, os.PathLike):
        # The server keeps the working directory of its start.
        return os.path.abspath(value)
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"cannot send a {type(value).__name__} to milena-kafka: {value!r}")


def _decode(value: dict[str, Any]) -> object:
    return base64.b64decode(value["$bytes"]) if isinstance(value.get("$bytes"), str) else value
