// Which configuration a specification is simulated and verified with.

import * as path from "node:path";
import * as vscode from "vscode";

const chosen = new Map<string, string>();

/** The configurations beside a specification: TOML files with locations, and EventML's own. */
async function candidates(file: vscode.Uri): Promise<vscode.Uri[]> {
  const folder = vscode.Uri.joinPath(file, "..");
  const found: vscode.Uri[] = [];
  for (const [name, kind] of await vscode.workspace.fs.readDirectory(folder)) {
    const uri = vscode.Uri.joinPath(folder, name);
    if (kind === vscode.FileType.Directory) continue;
    if (name.endsWith(".emlc")) found.push(uri);
    if (name.endsWith(".toml")) {
      const text = Buffer.from(await vscode.workspace.fs.readFile(uri)).toString("utf8");
      if (/^\s*\[locations\]/m.test(text)) found.push(uri);
    }
  }
  return found;
}

/**
 * The configuration to use: the one that the user has picked, or else, as for evc, the one with the name of the
 * specification or the only one. Otherwise, and with `asks`, the user picks one. Undefined if there is none or
 * nothing is picked.
 */
export async function configuration(file: vscode.Uri, asks = false): Promise<string | undefined> {
  const found = (await candidates(file)).map((uri) => uri.fsPath);
  if (found.length === 0) {
    const message =
      `There is no configuration beside ${path.basename(file.fsPath)}: a TOML file with ` +
      "[locations] says where the processes run.";
    await vscode.window.showWarningMessage(message);
    return undefined;
  }
  const stem = path.basename(file.fsPath).replace(/\.[^.]*$/, "");
  const rank = (own: string): number => {
    const name = path.basename(own);
    return [own === chosen.get(file.fsPath), name === `${stem}.toml`, name.startsWith(stem), true].indexOf(true);
  };
  found.sort((one, other) => rank(one) - rank(other) || one.localeCompare(other));
  const [first] = found;
  if (!asks && first !== undefined && (found.length === 1 || rank(first) <= 1)) return first;
  const items = found.map((own) => ({ label: path.basename(own), own }));
  const placeHolder = "The configuration with which the processes run";
  const picked = await vscode.window.showQuickPick(items, { placeHolder });
  if (picked !== undefined) chosen.set(file.fsPath, picked.own);
  return picked?.own;
}
