// The editor's side of the language server: diagnostics with their fixes, hovers, and the rest.

import { linter, setDiagnostics, type Diagnostic } from "@codemirror/lint";
import * as lsp from "@codemirror/lsp-client";
import type { Extension, Text } from "@codemirror/state";
import { EditorView, hoverTooltip, keymap, type Tooltip } from "@codemirror/view";

import type { Texts } from "../workers/memory";
import type { Reply, Request } from "../workers/server";
import { markdown, sanitized } from "./dom";

type Position = { line: number; character: number };
type Range = { start: Position; end: Position };
type Finding = { range: Range; severity?: number; code?: string; message: string };
type Fix = { title: string; edit: { changes: Record<string, { range: Range; newText: string }[]> } };

/** A diagnostic as `--message-format json` prints it. */
interface Printed {
  file: string;
  span: Record<"start" | "end", { line: number; column: number }>;
  severity: string;
  message: string;
  notes: string[];
  help: string | null;
}

/** How long after a keystroke the server gets the text. */
const TYPING_MS = 120;

/** The number of diagnostics for which the server is asked for fixes. */
const FIXES_MAX = 10;

export class Language {
  readonly #worker = new Worker(new URL("server.js", import.meta.url), { type: "module" });
  readonly #client = new lsp.LSPClient({
    timeout: 30_000,
    sanitizeHTML: sanitized,
    notificationHandlers: {
      "textDocument/publishDiagnostics": (_, found) => (void this.#show(found), true),
    },
    extensions: [
      lsp.serverCompletion(),
      lsp.signatureHelp(),
      hoverTooltip((view, at) => this.#hover(view, at)),
      keymap.of([...lsp.formatKeymap, ...lsp.renameKeymap, ...lsp.jumpToDefinitionKeymap, ...lsp.findReferencesKeymap]),
      EditorView.updateListener.of(({ docChanged }) => docChanged && this.#typed()),
      { clientCapabilities: { textDocument: { codeAction: { codeActionLiteralSupport: { codeActionKind: { valueSet: ["quickfix"] } } } } } },
    ],
  });
  readonly #handlers = new Set<(message: string) => void>();
  #typing: ReturnType<typeof setTimeout> | undefined;
  /** Whether the server has lost its session. */
  #isLost = false;

  constructor(module: WebAssembly.Module, texts: Texts, warn: (text: string) => void) {
    this.#post({ module, texts });
    this.#worker.onmessage = ({ data: reply }: MessageEvent<Reply>) => {
      if ("message" in reply) return this.#handlers.forEach((handler) => handler(reply.message));
      this.#isLost = true;
      warn(`The editor cannot check this text: ${reply.trap}.`);
    };
    this.#connect();
  }

  /** The extension for the editor of the specification at a path. */
  specification(path: string): Extension {
    this.#typed();
    return this.#client.plugin(`file://${path}`, "evml");
  }

  /** The extension for the editor of a configuration. `texts` gives the files as they are edited. */
  configuration(specification: string, path: string, texts: () => Texts): Extension {
    const diagnose = async ({ state: { doc } }: EditorView): Promise<Diagnostic[]> => {
      const { port1, port2: reply } = new MessageChannel();
      this.#post({ diagnose: [specification, path], texts: texts(), reply }, [reply]);
      const lines = await new Promise<string>((resolve) => (port1.onmessage = ({ data }) => resolve(data)));
      const all: Printed[] = lines.split("\n").filter(Boolean).map((line) => JSON.parse(line));
      return all.filter(({ file }) => file === path).map((printed) => placed(printed, doc));
    };
    return linter(diagnose, { delay: 300, needsRefresh: ({ focusChanged }) => focusChanged });
  }

  #post(request: Request, transfer: Transferable[] = []): void {
    this.#worker.postMessage(request, transfer);
  }

  #connect(): void {
    this.#client.connect({
      send: (message) => this.#post({ message }),
      subscribe: (handler) => this.#handlers.add(handler),
      unsubscribe: (handler) => this.#handlers.delete(handler),
    });
  }

  /** Sends the text soon. A lost session begins again only now, as the old text would end it again. */
  #typed(): void {
    clearTimeout(this.#typing);
    this.#typing = setTimeout(() => {
      this.#client.sync();
      if (!this.#isLost) return;
      this.#isLost = false;
      this.#client.disconnect();
      this.#connect();
    }, TYPING_MS);
  }

  async #show({ uri, version, diagnostics }: { uri: string; version: number; diagnostics: Finding[] }): Promise<void> {
    const ask = ({ range }: Finding): Promise<Fix[]> =>
      this.#client.request("textDocument/codeAction", { textDocument: { uri }, range, context: { diagnostics: [] } });
    const fixes = await Promise.all(diagnostics.slice(0, FIXES_MAX).map(ask));
    const file = this.#client.workspace.getFile(uri);
    const view = file?.getView();
    const plugin = view && lsp.LSPPlugin.get(view);
    // The diagnostics of a newer text follow.
    if (!view || !plugin || file?.version !== version || !plugin.unsyncedChanges.empty) return;
    const { doc } = view.state;
    const span = ({ start, end }: Range) => ({ from: plugin.fromPosition(start), to: plugin.fromPosition(end) });
    const action = ({ title, edit }: Fix) => {
      const changes = (edit.changes[uri] ?? []).map(({ range, newText }) => ({ ...span(range), insert: newText }));
      return { name: title, apply: () => void (view.state.doc === doc && view.dispatch({ changes })) };
    };
    const shown = diagnostics.map(({ range, severity, code, message }, index): Diagnostic => ({
      ...span(range),
      severity: severity === 1 ? "error" : "warning",
      source: code,
      message,
      actions: fixes[index]?.map(action),
    }));
    view.dispatch(setDiagnostics(view.state, shown));
  }

  async #hover(view: EditorView, at: number): Promise<Tooltip | null> {
    const plugin = lsp.LSPPlugin.get(view)!;
    this.#client.sync();
    const place = { textDocument: { uri: plugin.uri }, position: plugin.toPosition(at) };
    const found: { contents: { value: string } } | null = await this.#client.request("textDocument/hover", place);
    return found && { pos: at, above: true, create: () => ({ dom: markdown(found.contents.value) }) };
  }
}

function placed({ span, severity, message, notes, help }: Printed, doc: Text): Diagnostic {
  // Columns count characters from 1.
  const offset = ({ line, column }: Printed["span"]["start"]): number => {
    const { from, text } = doc.line(Math.min(line, doc.lines));
    return from + [...text].slice(0, column - 1).join("").length;
  };
  return {
    from: offset(span.start),
    to: offset(span.end),
    severity: severity === "error" ? "error" : "warning",
    message: [message, ...notes, ...(help === null ? [] : [`help: ${help}`])].join("\n"),
  };
}
