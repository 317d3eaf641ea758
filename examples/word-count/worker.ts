// A client of a gateway that submits its arguments as jobs, and does the work.

import { Client } from "./dispatch.js";

const [socket, ...texts] = process.argv.slice(2);
if (socket === undefined) throw new Error("usage: worker.js SOCKET TEXT...");
const open = new Set(texts.sort());

const client = await Client.connect(socket);
await client.subscribe();
for (const text of open) await client.send("dispatcher", { header: "submit", value: text });
while (open.size > 0) {
  const { from, header, value } = await client.receive();
  if (header === "work") {
    console.log(`counting: ${value}`);
    await client.send(from, { header: "done", value: [value, value.match(/\S+/g)?.length ?? 0] });
  } else {
    const [text, words] = value;
    console.log(`${words} words: ${text}`);
    open.delete(text);
  }
}
client.close();
