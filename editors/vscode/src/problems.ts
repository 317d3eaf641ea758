// The mistakes that a command finds in a configuration. The language server marks those of specifications.

import * as path from "node:path";
import * as vscode from "vscode";

/** A line and a column, from 1. */
interface Place {
  line: number;
  column: number;
}

/** A diagnostic, as `--message-format json` prints it. */
interface Finding {
  code: string;
  severity: string;
  message: string;
  file: string;
  span: { start: Place; end: Place };
  notes: string[];
  help: string | null;
}

/** The message of a finding with its notes and its help. */
function words({ message, notes, help }: Finding): string {
  const advice = help === null ? [] : [`help: ${help}`];
  return [message, ...notes.map((note) => note.trim()), ...advice].join("; ");
}

function diagnostic(finding: Finding): vscode.Diagnostic {
  const position = ({ line, column }: Place): vscode.Position => new vscode.Position(line - 1, column - 1);
  const range = new vscode.Range(position(finding.span.start), position(finding.span.end));
  const { Error, Warning } = vscode.DiagnosticSeverity;
  const made = new vscode.Diagnostic(range, words(finding), finding.severity === "error" ? Error : Warning);
  return Object.assign(made, { source: "evc", code: finding.code });
}

export class Problems implements vscode.Disposable {
  private readonly marks = vscode.languages.createDiagnosticCollection("evc configurations");
  // A mark would stay after its mistake is corrected.
  private readonly edits = vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
    if (contentChanges.length > 0) this.marks.delete(document.uri);
  });

  /**
   * Marks the findings in the standard error of a command for a specification, and shows the first error in a
   * configuration. Returns that text with one line of words for each finding.
   */
  async take(specification: vscode.Uri, errors: string): Promise<string> {
    const folder = path.dirname(specification.fsPath);
    const uri = ({ file }: Finding): vscode.Uri => vscode.Uri.file(path.resolve(folder, file));
    const findings: Finding[] = [];
    const text = errors.replace(/^\{"code":.*$/gm, (line) => {
      const finding = JSON.parse(line) as Finding;
      const { file, span, severity, code } = finding;
      if (/\.(toml|emlc)$/.test(file)) findings.push(finding);
      return `${path.basename(file)}:${span.start.line}:${span.start.column}: ${severity}[${code}]: ${words(finding)}`;
    });
    this.marks.clear();
    this.marks.set(findings.map((finding) => [uri(finding), [diagnostic(finding)]]));
    const first = findings.find(({ severity }) => severity === "error");
    if (first !== undefined) await vscode.window.showTextDocument(uri(first), { selection: diagnostic(first).range });
    return text;
  }

  dispose(): void {
    this.marks.dispose();
    this.edits.dispose();
  }
}
