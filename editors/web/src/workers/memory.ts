// A file system of texts in memory.

import type { Files } from "../module";

/** Texts by their absolute paths. */
export type Texts = Record<string, string>;

export class Memory implements Files {
  /** The files that the module has written. */
  readonly written = new Map<string, Uint8Array>();

  constructor(
    public texts: Texts,
    private readonly folder = "/",
  ) {}

  resolve(path: string): string {
    const parts: string[] = [];
    for (const part of (path.startsWith("/") ? path : `${this.folder}/${path}`).split("/")) {
      if (part === "..") parts.pop();
      else if (part !== "" && part !== ".") parts.push(part);
    }
    return `/${parts.join("/")}`;
  }

  read(path: string): Uint8Array | undefined {
    const text = this.stamp(path);
    return text === undefined ? undefined : new TextEncoder().encode(text);
  }

  list(path: string): string[] | undefined {
    const start = this.resolve(path).replace(/\/?$/, "/");
    const inside = Object.keys(this.texts).filter((file) => file.startsWith(start));
    const names = new Set(inside.map((file) => file.slice(start.length).replace(/\/.*/, "/")));
    return names.size === 0 ? undefined : [...names];
  }

  /** A text is its own stamp. */
  stamp(path: string): string | undefined {
    return this.texts[this.resolve(path)];
  }

  write(path: string, bytes: Uint8Array): void {
    this.written.set(path, bytes);
  }
}
