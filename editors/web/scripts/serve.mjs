// Serves out/site on this machine. The first argument is the port.

import { fileURLToPath } from "node:url";
import { context } from "esbuild";

/** Starts a server, and returns its address and the function that ends it. */
export async function serve(port) {
  const server = await context({});
  const servedir = fileURLToPath(new URL("../out/site", import.meta.url));
  const started = await server.serve({ servedir, host: "127.0.0.1", port });
  return { address: `http://127.0.0.1:${started.port}/`, end: () => server.dispose() };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { address } = await serve(process.argv[2] && Number(process.argv[2]));
  console.log(`The playground is at ${address}, and the manual at ${address}manual/`);
}
