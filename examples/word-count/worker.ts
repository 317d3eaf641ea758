// A client of a gateway that submits its arguments as jobs, and does the work.

import { connect } from "node:net";
import { createInterface } from "node:readline";

type Input = { header: "submit"; value: string } | { header: "done"; value: [string, number] };
type Output = { header: "work"; value: string } | { header: "result"; value: [string, number] };

type Request = { type: "subscribe" } | ({ type: "send"; to: string } & Input);
type Reply =
  | { type: "subscribed"; line: number; location: string }
  | { type: "queued"; line: number }
  | { type: "error"; line: number; retry: boolean; reason: string }
  | ({ type: "message"; from: string } & Output)
  | { type: "lost"; count: number }
  | { type: "closed"; reason: string };

function fail(reason: string): never {
  console.error(reason);
  process.exit(1);
}

const [port, ...texts] = process.argv.slice(2);
if (port === undefined) fail("usage: worker.js PORT TEXT...");
const socket = connect(Number(port), "127.0.0.1").on("error", (error) => fail(error.message));
const write = (request: Request) => socket.write(JSON.stringify(request) + "\n");
const open = new Set(texts.sort());

write({ type: "subscribe" });
for (const text of open) write({ type: "send", to: "dispatcher", header: "submit", value: text });

for await (const line of createInterface({ input: socket })) {
  const reply: Reply = JSON.parse(line);
  if (reply.type === "message" && reply.header === "work") {
    console.log(`counting: ${reply.value}`);
    const words = reply.value.match(/\S+/g)?.length ?? 0;
    write({ type: "send", to: reply.from, header: "done", value: [reply.value, words] });
  } else if (reply.type === "message") {
    const [text, words] = reply.value;
    console.log(`${words} words: ${text}`);
    open.delete(text);
  } else if (reply.type === "error" || reply.type === "closed") {
    fail(reply.reason);
  } else if (reply.type === "lost") {
    fail(`${reply.count} messages are lost`);
  }
  if (open.size === 0) break;
}
if (open.size > 0) fail("the gateway has closed the connection");
socket.end();
