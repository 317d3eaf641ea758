// A first specification with its configuration.

import * as vscode from "vscode";

const SPECIFICATION = `(** Adds up the numbers that it gets, and sends each new total to the client. *)
specification counter

(** Where the counters run. *)
parameter nodes : Loc Bag

(** The client that gets the totals. *)
parameter client : Loc

input add : Int
output total : Int

(** The state is the sum of all numbers so far. *)
process Sum = \\slf. 0
  on add slf n sum = (sum + n, {total'send client (sum + n)}) ;;

invariant never_negative on sum in Sum'state == sum >= 0 ;;

main Sum @ nodes
`;

const CONFIGURATION = `[locations]
n1 = "127.0.0.1:7101"
client = "127.0.0.1:7100"

[groups]
external = ["client"]

[parameters]
nodes = ["n1"]
client = "client"

[[messages]]
to = "n1"
header = "add"
value = "2"

[[messages]]
to = "n1"
header = "add"
value = "3"
`;

/** Writes the example into a folder that the user picks, without replacing anything, and opens it. */
export async function newExample(): Promise<void> {
  const open = vscode.workspace.workspaceFolders?.[0]?.uri;
  const options = { canSelectFolders: true, canSelectFiles: false, openLabel: "Put It Here" };
  const folder = open ?? (await vscode.window.showOpenDialog(options))?.[0];
  if (folder === undefined) return;
  const file = vscode.Uri.joinPath(folder, "counter.evml");
  const config = vscode.Uri.joinPath(folder, "counter.toml");
  for (const [uri, text] of [[config, CONFIGURATION], [file, SPECIFICATION]] as const) {
    const isThere = await vscode.workspace.fs.stat(uri).then(() => true, () => false);
    if (!isThere) await vscode.workspace.fs.writeFile(uri, Buffer.from(text, "utf8"));
  }
  await vscode.window.showTextDocument(file);
}
