// The commands: each runs one command of evc on the specification and shows what comes out.

import { promises as fs } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import * as vscode from "vscode";

import { configuration } from "./configuration";
import { pictureOf, showPage, Texts } from "./pages";
import type { Problems } from "./problems";
import { launcher, program, run, tellMissing, type Outcome } from "./program";

/** The specification that a command is about: the one of a code lens, or the active one. */
async function specification(argument: unknown): Promise<vscode.Uri | undefined> {
  let uri = vscode.window.activeTextEditor?.document.uri;
  if (typeof argument === "string") uri = vscode.Uri.parse(argument, true);
  if (argument instanceof vscode.Uri) uri = argument;
  if (uri === undefined || uri.scheme !== "file") {
    await vscode.window.showWarningMessage("Open a specification that is saved as a file first.");
    return undefined;
  }
  const open = vscode.workspace.textDocuments.find((own) => own.uri.toString() === uri.toString());
  // evc reads files, so it must not see an older text than the user does.
  if (open?.isDirty && !(await open.save())) return undefined;
  return uri;
}

/** What `evc verify --progress` says while it searches. */
const PROGRESS = /^\d+ (?:states,|mixed runs,|local transitions:) .*\n/gm;

/** What it says when a part of the state keeps growing. */
const GROWTH = /^note: (the search may never end: .*)/m;

/** Runs evc, with a message if it cannot be started. Its diagnostics come as JSON. */
async function evc(
  file: vscode.Uri,
  title: string,
  args: string[],
): Promise<Outcome | undefined> {
  const options = { location: vscode.ProgressLocation.Notification, title, cancellable: true };
  return vscode.window.withProgress(options, async (progress, token) => {
    let hint: string | undefined;
    const tell = (told: string): void => {
      const growth = GROWTH.exec(told)?.[1];
      // Without a button, the editor would show only the first line.
      if (hint === undefined && growth !== undefined) void vscode.window.showWarningMessage(growth, "OK");
      hint ??= growth;
      const line = told.match(PROGRESS)?.[0].trim();
      // The time up to a limit says nothing about a search that does not end.
      const message = hint === undefined ? line : line?.replace(/, at most .* more/, "");
      if (message !== undefined) progress.report({ message });
    };
    try {
      const outcome = await run(file, ["--message-format", "json", ...args], token, tell);
      outcome.errors = outcome.errors.replace(PROGRESS, "");
      return token.isCancellationRequested ? undefined : outcome;
    } catch (error) {
      await tellMissing(`"${program(file)}" cannot be started (${(error as Error).message}).`);
      return undefined;
    }
  });
}

/** Whether this evc lacks a command, which its version then has to be told for. */
function isUnknown(outcome: Outcome): boolean {
  return outcome.status === 2 && /unrecognized subcommand/.test(outcome.errors);
}

/** The verdict of `evc verify` or `evc prove`: the last line of the output. */
function verdictOf(outcome: Outcome): string {
  return outcome.output.trimEnd().split("\n").at(-1) ?? "";
}

export class Commands {
  constructor(
    private readonly log: vscode.OutputChannel,
    private readonly texts: Texts,
    private readonly problems: Problems,
  ) {}

  /** Runs evc, and marks the mistakes that it finds in configurations. */
  private async evc(file: vscode.Uri, title: string, args: string[]): Promise<Outcome | undefined> {
    const outcome = await evc(file, title, args);
    if (outcome !== undefined) outcome.errors = await this.problems.take(file, outcome.errors);
    return outcome;
  }

  /** Shows the first error of a command, with a button for its whole output. */
  private async fail(title: string, outcome: Outcome): Promise<void> {
    this.log.appendLine(`${title}\n${outcome.output}${outcome.errors}`);
    const lines = outcome.errors.split("\n").filter((line) => line.trim() !== "");
    const violated = /^\w+ \S+: violated/m.exec(outcome.output)?.[0];
    const first = lines.find((line) => line.includes("error")) ?? violated ?? lines[0] ?? "see the output";
    const show = "Show Output";
    if ((await vscode.window.showErrorMessage(`${title}: ${first}`, show)) === show) {
      this.log.show(true);
    }
  }

  /** `evc check` as a task, whose findings stay in the list of problems. */
  async check(argument: unknown): Promise<void> {
    const file = await specification(argument);
    if (file === undefined) return;
    const args = ["--message-format", "short", "check", file.fsPath];
    const folder = vscode.workspace.getWorkspaceFolder(file) ?? vscode.TaskScope.Workspace;
    const { command, args: first, env } = launcher(file);
    const execution = new vscode.ProcessExecution(command, [...first, ...args], { env });
    const definition = { type: "process" };
    const task = new vscode.Task(definition, folder, "check", "evc", execution, ["$evc"]);
    task.presentationOptions = { reveal: vscode.TaskRevealKind.Silent, clear: true };
    await vscode.tasks.executeTask(task);
  }

  /** Asks for the configuration with which a specification is simulated and verified from now on. */
  async chooseConfiguration(argument: unknown): Promise<void> {
    const file = await specification(argument);
    if (file !== undefined) await configuration(file, true);
  }

  /** Runs something that draws a chart, and shows the chart if there is one. */
  private async charted(
    file: vscode.Uri,
    title: string,
    args: (config: string, chart: string) => string[],
  ): Promise<Outcome | undefined> {
    const config = await configuration(file);
    if (config === undefined) return undefined;
    const folder = await fs.mkdtemp(path.join(os.tmpdir(), "evml-"));
    try {
      const chart = path.join(folder, "chart.html");
      const outcome = await this.evc(file, title, args(config, chart));
      const page = await fs.readFile(chart, "utf8").catch(() => undefined);
      if (outcome !== undefined && page !== undefined) {
        showPage(`chart ${file.toString()}`, `${path.basename(file.fsPath)}: chart`, page);
      }
      return outcome;
    } finally {
      await fs.rm(folder, { recursive: true, force: true });
    }
  }

  /** `evc sim`, with the run as a chart beside the text. */
  async simulate(argument: unknown): Promise<void> {
    const file = await specification(argument);
    if (file === undefined) return;
    const settings = vscode.workspace.getConfiguration("evml", file);
    const more = settings.get<string[]>("simulate.arguments", []);
    const outcome = await this.charted(file, "Simulating", (config, chart) => [
      "sim", file.fsPath, "--config", config, "--chart", chart, ...more,
    ]);
    if (outcome !== undefined && outcome.status !== 0) await this.fail("Simulation", outcome);
  }

  /** `evc verify`: a counterexample is a chart, and the line it is about is shown. */
  async verify(argument: unknown): Promise<void> {
    const file = await specification(argument);
    if (file === undefined) return;
    const settings = vscode.workspace.getConfiguration("evml", file);
    const more = settings.get<string[]>("verify.arguments", []);
    const outcome = await this.charted(file, "Verifying", (config, chart) => [
      "verify", file.fsPath, "--config", config, "--chart", chart, "--progress", ...more,
    ]);
    if (outcome === undefined) return;
    if (isUnknown(outcome)) {
      await vscode.window.showWarningMessage("This version of evc cannot verify: install a newer one.");
      return;
    }
    this.log.appendLine(outcome.output + outcome.errors);
    const verdict = verdictOf(outcome);
    const show = "Show Output";
    let choice: string | undefined;
    if (outcome.status === 0) {
      choice = await vscode.window.showInformationMessage(verdict, show);
    } else if (outcome.status === 3) {
      choice = await vscode.window.showWarningMessage(verdict, show);
    } else if (verdict.startsWith("unexpected")) {
      choice = await vscode.window.showErrorMessage(verdict, show);
    } else if (verdict === "violated") {
      const violated = /^\w+ (\S+): violated/m.exec(outcome.output)?.[1];
      if (violated !== undefined) await reveal(file, violated);
      const what = violated === undefined ? "A step faults" : `"${violated}" is violated`;
      const message = `${what}: the chart shows a shortest run that does it.`;
      choice = await vscode.window.showErrorMessage(message, show);
    } else {
      await this.fail("Verification", outcome);
    }
    if (choice === show) this.log.show(true);
  }

  /** `evc prove`, for the claims that a code lens names, or else for all. */
  async prove(argument: unknown, claims: unknown[]): Promise<void> {
    const file = await specification(argument);
    if (file === undefined) return;
    const names = claims.filter((claim) => typeof claim === "string");
    const checks = names.flatMap((name) => ["--check", name]);
    const outcome = await this.evc(file, "Proving", ["prove", file.fsPath, ...checks]);
    if (outcome === undefined) return;
    if (isUnknown(outcome)) {
      await vscode.window.showWarningMessage("This version of evc cannot prove: install a newer one.");
      return;
    }
    const verdict = verdictOf(outcome);
    if (outcome.status !== 0 && outcome.status !== 3 && !verdict.startsWith("violated")) {
      await this.fail("Proof", outcome);
      return;
    }
    this.log.appendLine(outcome.output + outcome.errors);
    if (outcome.status === 0) {
      const show = "Show Output";
      if ((await vscode.window.showInformationMessage(verdict, show)) === show) this.log.show(true);
      return;
    }
    // The step that breaks a claim is only in the output.
    this.log.show(true);
    if (outcome.status === 3) await vscode.window.showWarningMessage(verdict);
    else await vscode.window.showErrorMessage(verdict);
  }

  /** The Rust module that evc makes of the specification. */
  async showRust(argument: unknown): Promise<void> {
    await this.shown(argument, "Generating Rust", ["build", "--emit", "rust"], "rs");
  }

  /** The machines with their states and actions, or who sends what to whom. */
  async showGraph(argument: unknown, what: "machine" | "flow"): Promise<void> {
    const file = await specification(argument);
    if (file === undefined) return;
    const args = ["graph", file.fsPath, "--what", what, "--format", "svg"];
    const outcome = await this.evc(file, "Drawing", args);
    if (outcome === undefined) return;
    if (outcome.status !== 0) {
      await this.fail("Graph", outcome);
      return;
    }
    const title = `${path.basename(file.fsPath)}: ${what === "machine" ? "machines" : "messages"}`;
    showPage(`${what} ${file.toString()}`, title, pictureOf(outcome.output));
  }

  private async shown(
    argument: unknown,
    title: string,
    args: string[],
    ending: string,
  ): Promise<void> {
    const file = await specification(argument);
    if (file === undefined) return;
    const [command, ...options] = args;
    const outcome = await this.evc(file, title, [command ?? "", file.fsPath, ...options]);
    if (outcome === undefined) return;
    if (outcome.status !== 0) {
      await this.fail(title, outcome);
      return;
    }
    const name = path.basename(file.fsPath).replace(/\.[^.]*$/, `.${ending}`);
    await this.texts.show(name, outcome.output);
  }
}

/** Shows the declaration of a name, where the language server knows it to be. */
async function reveal(file: vscode.Uri, name: string): Promise<void> {
  const ask = vscode.commands.executeCommand;
  const inside = "vscode.executeDocumentSymbolProvider";
  const own = (await ask<vscode.DocumentSymbol[]>(inside, file))?.find((one) => one.name === name);
  let place = own && new vscode.Location(file, own.selectionRange);
  if (place === undefined) {
    // It may be declared in a specification that this one includes.
    const around = "vscode.executeWorkspaceSymbolProvider";
    const all = await ask<vscode.SymbolInformation[]>(around, name);
    place = all?.find((symbol) => symbol.name === name)?.location;
  }
  if (place === undefined) return;
  const options = { selection: place.range, viewColumn: vscode.ViewColumn.One };
  await vscode.window.showTextDocument(place.uri, options);
}
