// The module as a program for Node.js, with the command line of evc. The extension of VS Code runs it
// if evc is not installed. It expects `evc.wasm` in its own folder.

import * as fs from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { isMainThread, parentPort, Worker, workerData, type MessagePort } from "node:worker_threads";
import { StreamMessageReader } from "vscode-jsonrpc/node";

import { Instance, PAUSE_MS, Trap, type Files, type Print } from "./module";

/** Enough for the 10,000 nested calls that evml allows. Only a worker can get such a stack. */
const STACK_MIB = 256;

/** The result of a function, or nothing if the path that it uses does not lead to a file or folder. */
function unlessMissing<T>(use: () => T): T | undefined {
  try {
    return use();
  } catch (error) {
    if (error instanceof Error && "code" in error) return undefined;
    throw error;
  }
}

const disk: Files = {
  read: (file) => unlessMissing(() => fs.readFileSync(file)),
  list: (folder) =>
    unlessMissing(() => fs.readdirSync(folder || ".", { withFileTypes: true }))?.map(
      (entry) => entry.name + (entry.isDirectory() ? "/" : ""),
    ),
  stamp(file) {
    const found = unlessMissing(() => fs.statSync(file));
    return found?.isFile() ? `${found.mtimeMs} ${found.size}` : undefined;
  },
  write(file, bytes) {
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, bytes);
  },
  resolve: (file) => path.resolve(file).replaceAll(path.sep, "/"),
  cache: process.env.XDG_CACHE_HOME ?? process.env.LOCALAPPDATA ?? path.join(os.homedir(), ".cache"),
};

/** Runs a command in a worker, and passes on what it prints. */
function main(words: string[]): void {
  const worker = new Worker(__filename, { workerData: words, resourceLimits: { stackSizeMb: STACK_MIB } });
  const isServer = words[0] === "lsp";
  worker.on("message", ([stream, text]: Parameters<Print>) => {
    const header = isServer ? `Content-Length: ${Buffer.byteLength(text)}\r\n\r\n` : "";
    if (stream === "output") process.stdout.write(header + text);
    if (stream === "errors") process.stderr.write(text);
  });
  worker.on("exit", (status) => {
    process.exitCode = status;
    if (isServer) process.stdin.destroy();
  });
  if (isServer) {
    const reader = new StreamMessageReader(process.stdin);
    reader.listen((message) => worker.postMessage(message));
    reader.onClose(() => void worker.terminate());
  }
}

function work(words: string[], port: MessagePort): void {
  const module = new WebAssembly.Module(fs.readFileSync(path.join(__dirname, "evc.wasm")));
  const print: Print = (...printed) => port.postMessage(printed);
  const instance = new Instance(module, disk, print);
  process.on("uncaughtException", (error) => {
    print("errors", `error: ${error instanceof Trap ? error.message : error.stack}\n`);
    process.exit(2);
  });
  // The module knows only `/` between the parts of a path.
  if (words[0] !== "lsp") process.exit(instance.command(words.map((word) => word.replaceAll(path.sep, "/"))));
  const pause = setTimeout(() => instance.pause(), PAUSE_MS);
  let isShutDown = false;
  port.on("message", (message: { method?: string }) => {
    if (message.method === "exit") process.exit(isShutDown ? 0 : 1);
    isShutDown ||= message.method === "shutdown";
    instance.serve(JSON.stringify(message));
    pause.refresh();
  });
}

if (isMainThread) main(process.argv.slice(2));
else work(workerData, parentPort!);
