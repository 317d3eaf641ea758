"""The backup, for `evc drive`: it answers each line of its input with the messages it sends."""

import json
import sys

parameters = {}
position = total = 0
for line in sys.stdin:
    question = json.loads(line)
    parameters = question.get("parameters", parameters)
    if "start" in question or question.get("restarts") == "fresh":
        position = total = 0
    sends = []
    if question.get("receives") == "copy":
        request = question["value"]
        if request["position"] == position + 1:
            position, total = request["position"], total + request["amount"]
            sends.append({"to": parameters["client"], "header": "total", "value": total})
        sends.append({"to": parameters["primary"], "header": "copied", "value": position})
    print(json.dumps({"sends": sends}), flush=True)
