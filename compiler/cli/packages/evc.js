#!/usr/bin/env node
// Starts the evc of this system, which npm has installed as an optional dependency.

const { spawn } = require("node:child_process");

const system = `evml-${process.platform}-${process.arch}`;
let program;
try {
  program = require.resolve(`${system}/${process.platform === "win32" ? "evc.exe" : "evc"}`);
} catch {
  console.error(`error: the package \`${system}\` is not installed`);
  console.error("  help: install evml with its optional dependencies; on other systems, build evc with cargo");
  process.exit(2);
}

const child = spawn(program, process.argv.slice(2), { stdio: "inherit" });
const passed = ["SIGTERM", "SIGHUP"];
for (const signal of passed) process.on(signal, () => child.kill(signal));
// A terminal sends this signal to both programs, and evc takes a second one as the order to end at once.
process.on("SIGINT", () => process.stdin.isTTY || child.kill("SIGINT"));
child.on("exit", (status, signal) => {
  if (signal === null) process.exit(status);
  process.removeAllListeners(signal).kill(process.pid, signal);
});
