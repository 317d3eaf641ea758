"""A client of a gateway that submits its arguments as jobs, and does the work."""

import sys

from dispatch import Client, Done, Result, Submit, Work

if len(sys.argv) < 2:
    sys.exit("usage: worker.py SOCKET TEXT...")
open_jobs = set(sys.argv[2:])

with Client.connect(sys.argv[1]) as client:
    client.subscribe()
    for text in sorted(open_jobs):
        client.send("dispatcher", Submit(text))
    while open_jobs:
        received = client.receive()
        match received.output:
            case Work(text):
                print(f"counting: {text}")
                client.send(received.sender, Done((text, len(text.split()))))
            case Result((text, words)):
                print(f"{words} words: {text}")
                open_jobs.discard(text)
