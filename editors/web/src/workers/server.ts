// The worker with the language server. It also checks configurations.

import { Instance, PAUSE_MS, Trap } from "../module";
import { Memory, type Texts } from "./memory";

export type Request =
  | { module: WebAssembly.Module; texts: Texts }
  | { message: string }
  | { diagnose: [specification: string, configuration: string]; texts: Texts; reply: MessagePort };

/** A message of the server, or why it has lost its session. */
export type Reply = { message: string } | { trap: string };

const files = new Memory({});
let module: WebAssembly.Module;
let instance: Instance;
let printed: string[] = [];
let pause: ReturnType<typeof setTimeout> | undefined;

const tell = (reply: Reply): void => postMessage(reply);

function start(): void {
  instance = new Instance(module, files, (stream, text) => {
    if (stream === "output") printed.push(text);
    else console.error(text);
  });
}

/** What a call prints. After a trap, a new instance takes over. */
function output(call: () => void): string[] {
  printed = [];
  try {
    call();
  } catch (error) {
    if (!(error instanceof Trap)) throw error;
    start();
    tell({ trap: error.message });
  }
  return printed;
}

const serve = (call: () => void): void => output(call).forEach((message) => tell({ message }));

onmessage = ({ data: request }: MessageEvent<Request>) => {
  if ("module" in request) {
    ({ module, texts: files.texts } = request);
    start();
  } else if ("message" in request) {
    serve(() => instance.serve(request.message));
    clearTimeout(pause);
    pause = setTimeout(() => serve(() => instance.pause()), PAUSE_MS);
  } else {
    Object.assign(files.texts, request.texts);
    request.reply.postMessage(output(() => instance.diagnose(...request.diagnose)).join(""));
  }
};
