"""Random types against the generated clients.

usage: echo.py EVC LANGUAGE FOLDER SEED

A node passes a value of each type to a generated client, which sends it back. The value must arrive
unchanged. The tool of the language must accept the client, and refuse a program with a wrong body.
"""

import json
import random
import re
import socket
import subprocess
import sys
from pathlib import Path
from typing import Any

MESSAGES = 40

# Names that are keywords somewhere, or that differ only in what an identifier cannot have.
FIELDS = ["term", "from", "def", "func", "int", "list", "value", "my-field", "my_field", "myField", "x", "x'"]
CONSTRUCTORS = ["Leaf", "Node", "None", "Client", "Error", "Put1", "My-Case", "My_Case", "Input", "Tuple2", "Object", "Reply"]
ATOMS: dict[str, list[Any]] = {
    "Unit": [None],
    "Bool": [False, True],
    "Int": [0, -3, 2**53 - 1],
    "Nat": [7],
    "String": ["", 'é "<\\\n\U0001f600'],
    "Tok": ["token"],
    "Loc": ["node"],
    "Real": ["1.5"],
    "Digest": ["ab" * 32],
    "Given": [[1, "set by the configuration"]],
}

evc, language, folder_name, seed = sys.argv[1:]
folder = Path(folder_name)
rng = random.Random(seed)
declarations: list[str] = []
unused = rng.sample(CONSTRUCTORS, len(CONSTRUCTORS)) + [f"Case{number}" for number in range(999)]


def draw(depth: int) -> tuple[str, Any]:
    """A type, and one of its values as JSON. No bag or map has an order to lose."""
    form = rng.choice(["tuple", "record", "List", "Bag", "map", "sum", "option", "data", "atom"]) if depth else "atom"
    if form == "atom":
        name = rng.choice(list(ATOMS))
        return name, rng.choice(ATOMS[name])
    types, values = zip(*(draw(depth - 1) for _ in range(rng.choice([2, 3]))))
    side = rng.randrange(2)
    match form:
        case "tuple":
            # The last component is no tuple, which would become further components.
            return f"({' * '.join(types)} * Int)", [*values, 1]
        case "record":
            # All records with the same fields must have them in the same order.
            fields = sorted(rng.sample(FIELDS, len(types)), key=FIELDS.index)
            return "{" + "; ".join(f"{f} : {t}" for f, t in zip(fields, types)) + "}", dict(zip(fields, values))
        case "List" | "Bag":
            return f"({types[0]} {form})", [values[0]] * rng.randrange(3)
        case "map":
            return f"((Int, {types[0]}) Map)", [[5, values[0]]] * side
        case "sum":
            return f"({types[0]} + {types[1]})", {["inl", "inr"][side]: values[side]}
        case "option":
            return f"({types[0]} + Unit)", {"inl": values[0]} if side else {"inr": None}
    name = f"Data{len(declarations)}"
    plain, recursive = unused.pop(0), unused.pop(0)
    declarations.append(f"data {name} = {plain} of {types[0]} | {recursive} of {name} List")
    return name, {recursive: [{plain: values[0]}]} if side else {plain: values[0]}


drawn = [draw(rng.randrange(4)) for _ in range(MESSAGES)]
numbers = range(MESSAGES)
(folder / "echo.evml").write_text(
    "specification echo\nimport type Digest Map\nparameter Given : Type\n"
    + "".join(f"parameter {name} : Loc\n" for name in ["node", "client", "tester"])
    + "".join(f"{line}\n" for line in declarations)
    + "input count : Int\ntype Remark = {remark : Int}\ninput note : Remark\n"
    + "".join(
        f"input put{n} : {ty}\noutput got{n} : {ty}\ninput back{n} : {ty}\noutput seen{n} : {ty}\n"
        f"class Echo{n} = ((\\slf. \\v. {{got{n}'send client v}}) o put{n}'base)\n"
        f"  || ((\\slf. \\v. {{seen{n}'send tester v}}) o back{n}'base) ;;\n"
        for n, (ty, _) in enumerate(drawn)
    )
    + f"main ({' || '.join(f'Echo{n}' for n in numbers)}) @ {{node}}\n"
)
(folder / "echo.toml").write_text(
    "[locations]\n"
    + "".join(f'{name} = "unix:{folder}/{name}.socket"\n' for name in ["node", "client", "tester"])
    + '[groups]\nexternal = ["client", "tester"]\n'
    + '[parameters]\nGiven = "Int * String"\nnode = "node"\nclient = "client"\ntester = "tester"\n'
)


def python(count: str) -> str:
    cases = "".join(f"        case Got{n}(v{n}): client.send('node', Back{n}(v{n}))\n" for n in numbers)
    return (
        "import sys\nfrom echo import *\nclient = Client.connect(int(sys.argv[1]), sys.argv[2])\nclient.subscribe()\n"
        f"client.send('node', Count({count}))\nclient.send('node', Note(Remark(1)))\n"
        # No message comes before the line that the tester waits for.
        "try:\n    sys.exit(f'unexpected: {client.receive(0.01)}')\nexcept TimeoutError:\n    print(flush=True)\n"
        f"for _ in range({MESSAGES}):\n    match client.receive(120).output:\n{cases}"
    )


def typescript(count: str) -> str:
    cases = "".join(f"if (got.header === 'got{n}') await client.send('node', {{ header: 'back{n}', value: got.value }});\n" for n in numbers)
    return (
        "import { Client, type Remark } from './echo.js';\nconst remark: Remark = { remark: 1 };\nconst client = await Client.connect(Number(process.argv[2]), process.argv[3]);\n"
        f"await client.subscribe();\nawait client.send('node', {{ header: 'count', value: {count} }});\n"
        "await client.send('node', { header: 'note', value: remark });\nconsole.log();\n"
        f"for (let n = 0; n < {MESSAGES}; n++) {{\nconst got = await client.receive();\n{cases}}}\nclient.close();\n"
    )


def go(count: str) -> str:
    cases = "".join(f'case echo.Got{n}: must(client.Send("node", echo.Back{n}{{Value: got.Value}}))\n' for n in numbers)
    return (
        'package main\nimport ("fmt"; "os"; "strconv"; "trial/echo")\nfunc must(err error) { if err != nil { panic(err) } }\n'
        "func main() {\nport, err := strconv.Atoi(os.Args[1]); must(err)\nclient, err := echo.Connect(port); must(err)\n"
        "must(client.Hello(os.Args[2]))\n"
        f'must(client.Subscribe())\nmust(client.Send("node", echo.Count{{Value: {count}}}))\n'
        'must(client.Send("node", echo.Note{Value: echo.Remark{Remark: 1}}))\nfmt.Println()\n'
        f"for n := 0; n < {MESSAGES}; n++ {{\nreceived, err := client.Receive(); must(err)\n"
        f"switch got := received.Output.(type) {{\n{cases}}}\n}}\n}}\n"
    )


# For each language: the files of the client and of the program, the program, its checker and its command.
client_file, program_file, program, checker, command = {
    "python": ("echo.py", "main.py", python, "mypy --strict main.py", "python3 main.py"),
    "typescript": ("echo.ts", "main.mts", typescript, "tsc --strict --module node20 --types node main.mts", "node main.mjs"),
    "go": ("echo/echo.go", "main.go", go, "go vet ./...", "go run ."),
}[language]
(folder / "go.mod").write_text("module trial\n\ngo 1.18\n")
(folder / "package.json").write_text('{"type": "module"}')
subprocess.run([evc, "build", "echo.evml", "--emit", language, "--out", client_file], cwd=folder, check=True)
for count, is_right in [('"one"', False), ("1", True)]:
    (folder / program_file).write_text(program(count))
    checked = subprocess.run(checker.split(), cwd=folder, capture_output=True, text=True)
    assert (checked.returncode == 0) == is_right, f"with the count {count}: {checked.stdout}{checked.stderr}"

secret = "the-secret-of-the-gateways"
(folder / "secret").touch(0o600)
(folder / "secret").write_text(secret)
gateways = ["--gateway", "client=127.0.0.1:0", "--gateway", "tester=127.0.0.1:0", "--secret-file", "secret"]
node = subprocess.Popen([evc, "run", "echo.evml", "-c", "echo.toml", *gateways], cwd=folder, stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True)
try:
    assert node.stderr
    ports: dict[str, int] = {}
    while len(ports) < 2:
        line = node.stderr.readline()
        assert line, "the node has ended"
        if found := re.search(r"(\w+): the gateway is at 127.0.0.1:(\d+)", line):
            ports[found[1]] = int(found[2])
    with subprocess.Popen([*command.split(), str(ports["client"]), secret], cwd=folder, stdout=subprocess.PIPE) as client:
        assert client.stdout and client.stdout.readline(), "the client has ended"
        try:
            tester = socket.create_connection(("127.0.0.1", ports["tester"]), timeout=120)
            sends = [{"type": "send", "to": "node", "header": f"put{n}", "value": drawn[n][1]} for n in numbers]
            tester.sendall("".join(json.dumps(request) + "\n" for request in [{"type": "hello", "secret": secret}, {"type": "subscribe"}, *sends]).encode())
            replies = (json.loads(line) for line in tester.makefile(encoding="utf-8"))
            seen = (reply for reply in replies if reply["type"] not in ("welcome", "subscribed", "queued"))
            for n, (ty, value) in enumerate(drawn):
                reply = next(seen)
                assert (reply.get("header"), reply.get("value")) == (f"seen{n}", value), f"{ty}: {value} became {reply}"
        except BaseException:
            node.terminate()
            raise
    assert client.returncode == 0
finally:
    node.terminate()
    node.wait()
