// The client of `evc lsp`, and the commands that run evc.

import * as vscode from "vscode";
import { LanguageClient, type LanguageClientOptions } from "vscode-languageclient/node";

import { Commands } from "./commands";
import { newExample } from "./example";
import { Texts } from "./pages";
import { Problems } from "./problems";
import { launcher, program, tellMissing } from "./program";

let client: LanguageClient | undefined;

async function start(log: vscode.LogOutputChannel): Promise<void> {
  const options: LanguageClientOptions = {
    documentSelector: [{ scheme: "file", language: "evml" }, { scheme: "untitled", language: "evml" }],
    synchronize: { fileEvents: vscode.workspace.createFileSystemWatcher("**/*.{evml,esh,eml,proof}") },
    outputChannel: log,
  };
  const { command, args, env } = launcher();
  if (args.length > 0) log.appendLine("evc is not installed, so the extension uses its own module.");
  const server = { command, args: [...args, "lsp"], options: { env: { ...process.env, ...env } } };
  client = new LanguageClient("evml", "evml", server, options);
  try {
    await client.start();
  } catch (error) {
    client = undefined;
    log.appendLine(String(error));
    await tellMissing(`"${program()}" cannot be started.`);
  }
}

async function stop(): Promise<void> {
  const running = client;
  client = undefined;
  // A server that never came up has nothing to be stopped.
  if (running?.isRunning()) await running.stop();
}

export async function activate(context: vscode.ExtensionContext): Promise<void> {
  const log = vscode.window.createOutputChannel("evml", { log: true });
  const texts = new Texts();
  const problems = new Problems();
  const commands = new Commands(log, texts, problems);
  const add = (name: string, run: (argument: unknown, ...more: unknown[]) => Promise<void>) =>
    vscode.commands.registerCommand(`evml.${name}`, run);
  context.subscriptions.push(
    log,
    problems,
    vscode.workspace.registerTextDocumentContentProvider(Texts.scheme, texts),
    add("check", (argument) => commands.check(argument)),
    add("simulate", (argument) => commands.simulate(argument)),
    add("verify", (argument) => commands.verify(argument)),
    add("prove", (argument, ...claims) => commands.prove(argument, claims)),
    add("chooseConfiguration", (argument) => commands.chooseConfiguration(argument)),
    add("showRust", (argument) => commands.showRust(argument)),
    add("showMachines", (argument) => commands.showGraph(argument, "machine")),
    add("showFlow", (argument) => commands.showGraph(argument, "flow")),
    add("newExample", newExample),
    add("restart", async () => {
      await stop();
      await start(log);
    }),
    vscode.workspace.onDidChangeConfiguration(async (change) => {
      if (change.affectsConfiguration("evml.server.path")) {
        await stop();
        await start(log);
      }
    }),
  );
  if (vscode.workspace.isTrusted) {
    await start(log);
  } else {
    context.subscriptions.push(vscode.workspace.onDidGrantWorkspaceTrust(() => start(log)));
  }
}

export function deactivate(): Promise<void> {
  return stop();
}
