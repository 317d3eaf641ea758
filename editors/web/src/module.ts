// An instance of the WebAssembly module, and the services that it gets. `module/src/abi.rs` is the
// other side.

/** A file system. Paths may be relative to its current folder. */
export interface Files {
  read(path: string): Uint8Array | undefined;
  /** The names in a folder; that of a folder ends in `/`. */
  list(path: string): string[] | undefined;
  /** A text that changes with a file. */
  stamp(path: string): string | undefined;
  write(path: string, bytes: Uint8Array): void;
  resolve(path: string): string;
  /** The folder for the texts of the library, if an editor can open them there. */
  cache?: string;
}

/** The receiver of what the module prints. */
export type Print = (stream: "output" | "errors" | "progress", text: string) => void;

/** The module has stopped in the middle of a call, and its instance is of no further use. */
export class Trap extends Error {
  constructor(cause: unknown) {
    // Firefox has an error of its own for a full stack.
    const isTooDeep = cause instanceof RangeError || (cause as Error).name === "InternalError";
    super(
      isTooDeep
        ? "the recursion is too deep for a browser; this is no fault and no verdict"
        : "evc has run out of memory, or has a bug; this is no verdict",
      { cause },
    );
  }
}

interface Exports {
  memory: WebAssembly.Memory;
  evc_command(): number;
  evc_diagnose(): void;
  evc_serve(): void;
}

type Service = (text: string, bytes: Uint8Array) => string | Uint8Array | undefined | void;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

export class Instance {
  readonly #exports: Exports;
  #input = "";
  #reply: Uint8Array = new Uint8Array();

  constructor(module: WebAssembly.Module, files: Files, print: Print) {
    // In the order of `Service` in Rust.
    const services: Service[] = [
      () => this.#input,
      (text) => print("output", text),
      (text) => print("errors", text),
      (text) => print("progress", text),
      (path) => files.read(path),
      (path) => files.list(path)?.map((name) => `${name}\0`).join(""),
      (path) => files.stamp(path),
      (path, bytes) => {
        try {
          return files.write(path, bytes.slice());
        } catch (error) {
          return (error as Error).message;
        }
      },
      (path) => files.resolve(path),
      () => files.cache,
    ];
    const host = {
      call: (service: number, text: number, length: number, bytes: number, count: number): number => {
        const reply = services[service]!(decoder.decode(this.#at(text, length)), this.#at(bytes, count));
        if (reply === undefined) return -1;
        this.#reply = typeof reply === "string" ? encoder.encode(reply) : reply;
        return this.#reply.length;
      },
      take: (to: number): void => this.#at(to, this.#reply.length).set(this.#reply),
      now_ms: (): number => performance.now(),
    };
    this.#exports = new WebAssembly.Instance(module, { host }).exports as unknown as Exports;
  }

  /** Runs the command with these words after `evc`, and returns its exit status. */
  command(words: string[]): number {
    return this.#call(this.#exports.evc_command, words.join("\0"));
  }

  /** Prints the diagnostics of a configuration, as one JSON object per line. */
  diagnose(specification: string, configuration: string): void {
    this.#call(this.#exports.evc_diagnose, `${specification}\0${configuration}`);
  }

  /** Passes a message to the language server, which prints each of its own. */
  serve(message: string): void {
    this.#call(this.#exports.evc_serve, message);
  }

  /** Tells the language server that the user has stopped typing. */
  pause(): void {
    this.serve("");
  }

  #call<T>(exported: () => T, input: string): T {
    this.#input = input;
    try {
      return exported();
    } catch (error) {
      throw new Trap(error);
    }
  }

  /** A part of the memory. Addresses arrive as signed numbers. */
  #at(address: number, length: number): Uint8Array {
    return new Uint8Array(this.#exports.memory.buffer, address >>> 0, length >>> 0);
  }
}

/** How long the user must be silent before the language server does its slow work. */
export const PAUSE_MS = 200;
