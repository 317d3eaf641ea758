from __future__ import annotations

import json
import socket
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
        self._lines = connection.makefile("rb")
        self._unread: deque[Any] = deque()

    @staticmethod
    def connect(port: int) -> Client:
        """Connects to the gateway at a port of this machine."""
        connection = socket.create_connection(("127.0.0.1", port))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return Client(connection)

    def subscribe(self) -> None:
        """Asks for the messages to the gateway's location. This ends an earlier subscription."""
        self._request({"type": "subscribe"})

    def send(self, to: str, message: Input) -> None:
        """Queues a message for a node. Only an output shows that it had an effect."""
        [(header, value)] = _encode_Input(message).items()
        self._request({"type": "send", "to": to, "header": header, "value": value})

    def receive(self) -> Received:
        """Waits for the next message of the subscription."""
        reply = self._unread.popleft() if self._unread else self._read()
        if reply["type"] == "lost":
            raise GatewayError(f"{reply['count']} messages are lost")
        return Received(reply["from"], _decode_Output({reply["header"]: reply["value"]}))

    def close(self) -> None:
        self._lines.close()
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

    def _read(self) -> Any:
        line = self._lines.readline()
        if not line.endswith(b"\n"):
            raise GatewayError("the connection to the gateway is closed")
        reply = json.loads(line)
        if reply["type"] == "closed":
            raise GatewayError(reply["reason"])
        return reply
