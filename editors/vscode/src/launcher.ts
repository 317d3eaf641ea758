// The choice between an installed evc and the WebAssembly module that the extension brings.

import { spawnSync } from "node:child_process";
import * as path from "node:path";

/** A way to start evc: a program, its first arguments, and further variables of its environment. */
export interface Launcher {
  command: string;
  args: string[];
  env: Record<string, string>;
}

/** The program that the settings name. If they name none and evc is not installed, the module in `folder`. */
export function choose(program: string, folder: string): Launcher {
  const isMissing = program === "evc" && spawnSync(program, ["--version"]).error !== undefined;
  if (!isMissing) return { command: program, args: [], env: {} };
  // With this variable, the program of the editor is Node.js.
  return { command: process.execPath, args: [path.join(folder, "evc.cjs")], env: { ELECTRON_RUN_AS_NODE: "1" } };
}
