"""A client of a gateway that submits its arguments as jobs, and does the work."""

import json
import socket
import sys

if len(sys.argv) < 2:
    sys.exit("usage: worker.py PORT TEXT...")
connection = socket.create_connection(("127.0.0.1", int(sys.argv[1])))
lines = connection.makefile(encoding="utf-8")
open_jobs = set(sys.argv[2:])


def write(**request):
    connection.sendall(json.dumps(request).encode() + b"\n")


write(type="subscribe")
for text in sorted(open_jobs):
    write(type="send", to="dispatcher", header="submit", value=text)

while open_jobs:
    line = lines.readline()
    if not line.endswith("\n"):
        sys.exit("the gateway has closed the connection")
    match json.loads(line):
        case {"type": "message", "header": "work", "from": node, "value": text}:
            print(f"counting: {text}")
            write(type="send", to=node, header="done", value=[text, len(text.split())])
        case {"type": "message", "header": "result", "value": [text, words]}:
            print(f"{words} words: {text}")
            open_jobs.discard(text)
        case {"type": "error" | "closed", "reason": reason}:
            sys.exit(reason)
        case {"type": "lost", "count": count}:
            sys.exit(f"{count} messages are lost")
