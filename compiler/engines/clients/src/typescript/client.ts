import { once } from "node:events";
import { connect, type Socket } from "node:net";

/** An output, with the node that has sent it. */
export type Received = { from: string } & Output;

/** The gateway has refused a request, dropped messages, or closed the connection. */
export class GatewayError extends Error {
  /** Whether a queue was full, so that the same request may succeed later. */
  readonly retry: boolean;

  constructor(reason: string, retry = false) {
    super(reason);
    this.retry = retry;
  }
}

/** The option with a value. */
export function some<T>(value: T): { inl: T } {
  return { inl: value };
}

/** The option without a value. */
export const none: { inr: null } = { inr: null };

/** The value of an option, if it has one. */
export function valueOf<T>(option: { inl: T } | { inr: null }): T | undefined {
  return "inl" in option ? option.inl : undefined;
}

type _Reply =
  | { type: "welcome" | "subscribed" | "queued" }
  | { type: "error"; retry: boolean; reason: string }
  | { type: "message" }
  | { type: "lost"; count: number }
  | { type: "closed"; reason: string };

type _Waiter<T> = (result: T | GatewayError) => void;

/** Fails at an integer that JavaScript has rounded. */
function exact(_key: string, value: unknown): unknown {
  if (typeof value === "number" && !Number.isSafeInteger(value)) {
    throw new GatewayError(`expected an integer below 2^53, found ${value}`);
  }
  return value;
}

/** A connection to a gateway. Its calls may overlap. */
export class Client {
  readonly #socket: Socket;
  /** The requests without a reply, and the calls of `receive` without a message, oldest first. */
  readonly #requests: _Waiter<null>[] = [];
  readonly #receivers: _Waiter<Received>[] = [];
  readonly #unread: (Received | GatewayError)[] = [];
  #end: GatewayError | undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    let rest = "";
    socket.setEncoding("utf8").on("data", (text: string) => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      lines.forEach((line) => this.#hear(line));
    });
    socket.on("error", (error) => this.#fail(error.message));
    socket.on("close", () => this.#fail("the connection to the gateway is closed"));
  }

  /** Connects to the gateway at a port of this machine, or at the path of a Unix socket. */
  static async connect(address: number | string, secret?: string): Promise<Client> {
    const socket =
      typeof address === "number"
        ? connect({ port: address, host: "127.0.0.1", noDelay: true })
        : connect({ path: address });
    await once(socket, "connect");
    const client = new Client(socket);
    if (secret !== undefined) await client.#request({ type: "hello", secret: secret.trim() });
    return client;
  }

  /** Asks for the messages to the gateway's location. This ends an earlier subscription. */
  async subscribe(): Promise<void> {
    await this.#request({ type: "subscribe" });
  }

  /** Queues a message for a node. Only an output shows that it had an effect. */
  async send(to: string, input: Input): Promise<void> {
    await this.#request(Object.assign({ type: "send", to }, input));
  }

  /** Waits for the next message of the subscription. */
  async receive(): Promise<Received> {
    const next = this.#unread.shift() ?? this.#end;
    const result =
      next ?? (await new Promise<Received | GatewayError>((resolve) => this.#receivers.push(resolve)));
    if (result instanceof GatewayError) throw result;
    return result;
  }

  close(): void {
    this.#socket.end();
  }

  async #request(request: object): Promise<void> {
    if (this.#end !== undefined) throw this.#end;
    this.#socket.write(JSON.stringify(request, exact) + "\n");
    const error = await new Promise<null | GatewayError>((resolve) => this.#requests.push(resolve));
    if (error !== null) throw error;
  }

  #hear(line: string): void {
    const reply: _Reply = JSON.parse(line);
    switch (reply.type) {
      case "welcome":
      case "subscribed":
      case "queued":
        return this.#requests.shift()?.(null);
      case "error":
        return this.#requests.shift()?.(new GatewayError(reply.reason, reply.retry));
      case "lost":
        return this.#deliver(new GatewayError(`${reply.count} messages are lost`));
      case "closed":
        return this.#fail(reply.reason);
      case "message":
        try {
          const { type: _, ...received } = JSON.parse(line, exact);
          const isOutput = OUTPUTS.includes(received.header);
          return this.#deliver(isOutput ? received : new GatewayError(`${received.header} is no output`));
        } catch (error) {
          if (error instanceof GatewayError) return this.#deliver(error);
          throw error;
        }
    }
  }

  #deliver(result: Received | GatewayError): void {
    const receiver = this.#receivers.shift();
    if (receiver === undefined) this.#unread.push(result);
    else receiver(result);
  }

  #fail(reason: string): void {
    const end = (this.#end ??= new GatewayError(reason));
    for (const waiter of [...this.#requests.splice(0), ...this.#receivers.splice(0)]) waiter(end);
  }
}
