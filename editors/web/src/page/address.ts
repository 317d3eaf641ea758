// The address of the page, which repeats a run. All of it follows the `#`, so no server sees it.

/** What an address contains. */
export interface Place {
  version?: string;
  example?: string;
  configuration?: string;
  /** The command line after `evc`, if a command has run. */
  command?: string;
  /** The specification and the configuration, unless they are those of the example. */
  texts?: [string, string];
}

/** The greatest size of the texts in an address, which may come from anywhere. */
const BYTES_MAX = 1 << 20;

async function deflate(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

async function inflate(base64: string): Promise<string> {
  const bytes = Uint8Array.from(atob(base64.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
  let size = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(piece, next) {
      size += piece.length;
      if (size > BYTES_MAX) throw new Error("the texts are too large");
      next.enqueue(piece);
    },
  });
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  return new Response(stream.pipeThrough(limit)).text();
}

/** The part of the address from its `#`. */
export async function write({ version, example, configuration, command, texts }: Place): Promise<string> {
  const packed = texts && (await deflate(JSON.stringify(texts)));
  const parts = Object.entries({ v: version, example, config: configuration, run: command, texts: packed });
  return `#${new URLSearchParams(parts.filter((part): part is [string, string] => part[1] !== undefined))}`;
}

/** The inverse of `write`. Rejects if the texts are damaged. */
export async function read(hash: string): Promise<Place> {
  const parts = new URLSearchParams(hash.slice(1));
  const part = (name: string): string | undefined => parts.get(name) ?? undefined;
  const place = { version: part("v"), example: part("example"), configuration: part("config"), command: part("run") };
  const packed = part("texts");
  if (packed === undefined) return place;
  const [specification, configuration]: unknown[] = JSON.parse(await inflate(packed));
  if (typeof specification !== "string" || typeof configuration !== "string") throw new Error("expected two texts");
  return { ...place, texts: [specification, configuration] };
}
