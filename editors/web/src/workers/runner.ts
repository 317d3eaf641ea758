// The worker that runs one command. The page ends it to stop the command.

import { Instance, Trap, type Print } from "../module";
import { Memory, type Texts } from "./memory";

export interface Job {
  module: WebAssembly.Module;
  texts: Texts;
  folder: string;
  words: string[];
}

/** The end of a command: its exit status and its chart, or why it has none. */
export type End = { status: number; chart?: Uint8Array } | { trap: string };

export type News = { printed: Parameters<Print> } | { end: End };

/** The least time between two lines of progress. */
const PERIOD_MS = 100;

const tell = (news: News): void => postMessage(news);

onmessage = ({ data: { module, texts, folder, words } }: MessageEvent<Job>) => {
  const files = new Memory(texts, folder);
  let told = 0;
  const instance = new Instance(module, files, (stream, text) => {
    if (stream === "progress" && performance.now() - told < PERIOD_MS) return;
    told = performance.now();
    tell({ printed: [stream, text] });
  });
  try {
    const status = instance.command(words);
    tell({ end: { status, chart: [...files.written].find(([name]) => name.endsWith(".html"))?.[1] } });
  } catch (error) {
    if (!(error instanceof Trap)) throw error;
    tell({ end: { trap: error.message } });
  }
};
