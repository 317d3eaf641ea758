// Runs commands, and shows their output, their chart and their verdict. The page has no logic of its
// own for verdicts: it shows the exit status, the last line, and the line of each claim.

import Anser from "anser";

import type { Print } from "../module";
import type { End, Job, News } from "../workers/runner";
import { byId, element, tabs } from "./dom";

/** The class of the status line for each exit status. */
const KINDS = ["good", "bad", "bad", "unsure"];

/** The style of a chart in the frame: the page has its title and its text, and room is short. */
const FRAMED = `<style>
  h1, #listing { display: none; }
  @media (max-height: 700px), (max-width: 600px) { header { display: none; } }
  @media (max-width: 800px) { #panel { flex: none; height: 38vh; } }
</style>`;

/** An event of the chart. */
type Visited = { event?: number; header?: string; node?: string };

/** The text of the status line: the violated claims, or else the last line of the output, and then the other claims. */
function summary(output: string): string {
  const lines = output.trimEnd().split("\n");
  const claims = lines.filter((line) => /^\w+ \S+: (held|violated|vacuous|not?)\b/.test(line));
  const violated = claims.filter((line) => /^\w+ \S+: violated/.test(line));
  const first = violated.length > 0 ? violated : lines.slice(-1).filter((line) => !claims.includes(line));
  return [...new Set([...first, ...claims])].join("\n");
}

export class Results {
  readonly #output = byId("output");
  readonly #status = byId("status");
  #frame = byId<HTMLIFrameElement>("frame");
  readonly #stop = byId<HTMLButtonElement>("stop");
  readonly #select = tabs(byId("result-tabs"));
  #worker: Worker | undefined;
  /** Whether the present chart has shown an event. */
  #hasVisited = false;

  /** `visit` gets the header of the chart's event, and whether the user has chosen that event. The page chooses the first one. */
  constructor(private readonly visit: (header: string | undefined, isChosen: boolean) => void) {
    this.#stop.addEventListener("click", () => {
      this.#finish("unsure", "Stopped. There is no verdict.");
      byId("command").focus();
    });
    byId("earlier").addEventListener("click", () => this.#step(-1));
    byId("later").addEventListener("click", () => this.#step(1));
    addEventListener("message", ({ source, data }: MessageEvent<Visited>) => {
      if (source !== this.#frame.contentWindow) return;
      const { event, header, node } = data;
      visit(header, this.#hasVisited);
      this.#hasVisited = true;
      byId("event").textContent = header === undefined ? "" : `${event}: ${node} receives ${header}`;
    });
  }

  /** Ends the command, and removes its results. */
  clear(): void {
    this.#finish("", "");
    this.#output.replaceChildren();
    this.#showChart(undefined);
  }

  /** Says that the results are those of an earlier text. */
  outdate(): void {
    this.#status.classList.add("outdated");
  }

  /** Shows a problem of the page itself. */
  warn(text: string): void {
    this.#say("unsure", text);
  }

  /** Runs a command in a worker of its own. */
  run(job: Job): void {
    this.clear();
    this.#say("busy", "Running");
    this.#stop.disabled = false;
    const worker = new Worker(new URL("runner.js", import.meta.url), { type: "module" });
    const printed = { output: "", errors: "" };
    worker.onmessage = ({ data: news }: MessageEvent<News>) => {
      if ("end" in news) return this.#end(news.end, printed);
      const [stream, text] = news.printed;
      if (stream !== "progress") printed[stream] += Anser.ansiToText(text);
      this.#print(stream, text);
    };
    worker.onerror = ({ message }) => this.#finish("bad", `The browser cannot run evc: ${message}`);
    worker.postMessage(job);
    this.#worker = worker;
  }

  #print(...[stream, text]: Parameters<Print>): void {
    if (stream === "progress") return void (this.#status.textContent = text.trim());
    const exact = Anser.ansiToJson(text, { remove_empty: true });
    for (const [index, { content, fg, decorations }] of Anser.ansiToJson(text, { use_classes: true, remove_empty: true }).entries()) {
      const colour = fg ? [fg.replace("bright-", "")] : [];
      const span = element("span", [...colour, ...decorations].join(" "), content);
      // The theme defines the named colours. Those of headers suit a dark and a light page.
      if (fg?.startsWith("ansi-palette")) span.style.color = `rgb(${exact[index]?.fg})`;
      this.#output.append(span);
    }
  }

  #end(end: End, { output, errors }: { output: string; errors: string }): void {
    if ("trap" in end) return this.#finish("unsure", `evc has stopped: ${end.trap}.`);
    const error = end.status === 0 ? undefined : /^error.*/m.exec(errors)?.[0];
    this.#finish(KINDS[end.status] ?? "bad", error ?? summary(output));
    this.#showChart(end.chart);
  }

  #finish(kind: string, text: string): void {
    if (this.#worker) this.#worker.onmessage = null;
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#stop.disabled = true;
    this.#say(kind, text, this.#status.classList.contains("outdated") && text !== "");
  }

  #say(kind: string, text: string, isOutdated = false): void {
    this.#status.className = isOutdated ? `${kind} outdated` : kind;
    this.#status.textContent = text;
  }

  #showChart(page: Uint8Array | undefined): void {
    const tab = byId("chart-tab");
    tab.hidden = page === undefined;
    this.#select(page === undefined ? byId("output-tab") : tab);
    byId("event").textContent = "";
    this.#hasVisited = false;
    this.visit(undefined, false);
    if (page === undefined) return;
    URL.revokeObjectURL(this.#frame.src);
    // Each chart gets a new frame. In one that has just been hidden, Chromium may never lay out the next page.
    const frame = this.#frame.cloneNode() as HTMLIFrameElement;
    // The chart changes its own address, which it cannot do in a frame with `srcdoc`.
    frame.src = URL.createObjectURL(new Blob([page as Uint8Array<ArrayBuffer>, FRAMED], { type: "text/html" }));
    frame.addEventListener("load", () => this.#step(1));
    this.#frame.replaceWith(frame);
    this.#frame = frame;
  }

  #step(step: -1 | 1): void {
    this.#frame.contentWindow?.postMessage({ step }, "*");
  }
}
