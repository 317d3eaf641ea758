// Running evc: the extension knows no more of the language than which command answers what.

import { spawn } from "node:child_process";
import * as path from "node:path";
import { createInterface } from "node:readline";
import * as vscode from "vscode";

import { choose, type Launcher } from "./launcher";

/** What a run of evc left behind. */
export interface Outcome {
  /** The exit status; null if it was stopped. */
  status: number | null;
  output: string;
  errors: string;
}

/** The program that the settings name. */
export function program(scope?: vscode.Uri): string {
  const configured = vscode.workspace.getConfiguration("evml", scope).get<string>("server.path");
  return configured?.trim() || "evc";
}

/** The way to start evc for a file. */
export function launcher(scope?: vscode.Uri): Launcher {
  return choose(program(scope), __dirname);
}

/** Says that evc cannot be started, and leads to the setting that names it. */
export async function tellMissing(why: string): Promise<void> {
  const open = "Open the Settings";
  const message =
    `${why} Install evc so that it is on the search path, or name it in "evml.server.path".`;
  if ((await vscode.window.showErrorMessage(message, open)) === open) {
    await vscode.commands.executeCommand("workbench.action.openSettings", "evml.server.path");
  }
}

/** Runs evc beside a file, and hands on each line of its errors as it comes. Rejects if it cannot be started. */
export function run(
  file: vscode.Uri,
  args: string[],
  token?: vscode.CancellationToken,
  hear?: (line: string) => void,
): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const cwd = path.dirname(file.fsPath);
    const evc = launcher(file);
    const env = { ...process.env, ...evc.env };
    const child = spawn(evc.command, [...evc.args, ...args], { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    const cancelled = token?.onCancellationRequested(() => child.kill());
    let [output, errors] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
    // A pipe can deliver a line in pieces.
    if (hear) createInterface({ input: child.stderr }).on("line", (line) => hear(`${line}\n`));
    child.on("error", (error) => {
      cancelled?.dispose();
      reject(error);
    });
    child.on("close", (status) => {
      cancelled?.dispose();
      resolve({ status, output, errors });
    });
  });
}
