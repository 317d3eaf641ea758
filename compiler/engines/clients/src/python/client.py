from __future__ import annotations

import json
import socket
import time
from collections import deque
from dataclasses import dataclass
from typing import Any, NoReturn, TypeAlias


@dataclass(frozen=True)
class Received:
    """An output, with the node that has sent it."""

    sender: str
    output: Output


class GatewayError(Exception):
    """The gateway has refused a request, dropped messages, or closed the connection."""

    def __init__(self, reason: str, retry: bool = False) -> None:
        super().__init__(reason)
        self.retry = retry
        """Whether a queue was full, so that the same request may succeed later."""


class Client:
    """A connection to a gateway, for one thread."""

    def __init__(self, connection: socket.socket) -> None:
        self._connection = connection
        self._buffer = bytearray()
        self._unread: deque[Any] = deque()

    @staticmethod
    def connect(address: int | str, secret: str | None = None) -> Client:
        """Connects to the gateway at a port of this machine, or at the path of a Unix socket."""
        if isinstance(address, int):
            connection = socket.create_connection(("127.0.0.1", address))
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        else:
            connection = socket.socket(socket.AF_UNIX)
        client = Client(connection)
        try:
            if isinstance(address, str):
                connection.connect(address)
            if secret is not None:
                client._request({"type": "hello", "secret": secret.strip()})
        except (OSError, GatewayError):
            client.close()
            raise
        return client

    def subscribe(self) -> None:
        """Asks for the messages to the gateway's location. This ends an earlier subscription."""
        self._request({"type": "subscribe"})

    def send(self, to: str, message: Input) -> None:
        """Queues a message for a node. Only an output shows that it had an effect."""
        [(header, value)] = _encode_Input(message).items()
        self._request({"type": "send", "to": to, "header": header, "value": value})

    def receive(self, timeout: float | None = None) -> Received:
        """Waits for the next message of the subscription.

        Raises `TimeoutError` after `timeout` seconds without one. The client stays usable.
        """
        deadline = None if timeout is None else time.monotonic() + timeout
        reply = self._unread.popleft() if self._unread else self._read(deadline)
        if reply["type"] == "lost":
            raise GatewayError(f"{reply['count']} messages are lost")
        return Received(reply["from"], _decode_Output({reply["header"]: reply["value"]}))

    def close(self) -> None:
        self._connection.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _request(self, request: dict[str, Any]) -> None:
        self._connection.sendall(json.dumps(request).encode() + b"\n")
        while (reply := self._read())["type"] in ("message", "lost"):
            self._unread.append(reply)
        if reply["type"] == "error":
            raise GatewayError(reply["reason"], reply["retry"])

    def _read(self, deadline: float | None = None) -> Any:
        searched = 0
        while (end := self._buffer.find(b"\n", searched)) < 0:
            searched = len(self._buffer)
            self._buffer += self._read_bytes(deadline)
        line = self._buffer[:end]
        del self._buffer[: end + 1]
        reply = json.loads(line)
        if reply["type"] == "closed":
            raise GatewayError(reply["reason"])
        return reply

    def _read_bytes(self, deadline: float | None) -> bytes:
        usual = self._connection.gettimeout()
        if deadline is not None:
            # A socket raises other errors for a timeout of 0, and for an infinite one.
            self._connection.settimeout(min(max(deadline - time.monotonic(), 1e-6), 1e9))
        try:
            data = self._connection.recv(1 << 16)
        finally:
            self._connection.settimeout(usual)
        if not data:
            raise GatewayError("the connection to the gateway is closed")
        return data
