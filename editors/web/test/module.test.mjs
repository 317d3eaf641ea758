// The module against the program: the same bytes and the same exit status.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { createMessageConnection } from "vscode-jsonrpc/node";

import { catalog } from "../scripts/catalog.mjs";
import { root } from "../scripts/markdown.mjs";
import { MODULE, PROGRAM, run } from "./kit.mjs";

const scratch = mkdtempSync(join(tmpdir(), "evc-web-"));
after(() => rmSync(scratch, { recursive: true }));

/** Asserts that both print the same for a command line, and returns that. */
function same(line, folder = root) {
  const expected = run(PROGRAM, line.split(" "), folder);
  assert.deepEqual(run(MODULE, line.split(" "), folder), expected, line);
  return expected;
}

for (const { id, kind, folder, specification, configurations } of catalog().entries) {
  // Steps of the tutorial and blocks of the manual have no folder on the disk.
  if (kind !== "example") continue;
  test(`the example ${id}`, () => {
    const files = `${specification} --config ${configurations[0]}`;
    assert.match(same(`sim ${files} --seed 3 --steps 40`, root + folder).stdout, /events?/);
    assert.match(same(`verify ${files} --search breadth --max-states 300 --local 500`, root + folder).stdout, /^links: /m);
  });
}

test("options, other commands and errors", () => {
  writeFileSync(join(scratch, "wrong.evml"), "let x = 1 + true ;;\n");
  for (const [status, line] of [
    [1, "verify examples/shop --color always"],
    [1, "verify examples/shop/shop.evml --crashes shop --recovery kept --dup 1"],
    [1, "sim examples/shop/shop.evml --runs 50"],
    [1, "sim examples/shop/shop.evml --schedule mixed --runs 20"],
    [0, "check examples/shop/shop.evml --types"],
    [0, "check examples/aneris/aneris.evml"],
    [0, "graph examples/shop/shop.evml --what flow"],
    [0, "explain EV0101"],
    [1, "explain EV9999"],
    [1, `check ${scratch}/wrong.evml`],
    [1, `--message-format json verify ${scratch}/wrong.evml --config examples/shop/shop.toml`],
  ]) {
    assert.equal(same(line).status, status, line);
  }
});

test("both write the same chart", () => {
  const [expected, found] = [PROGRAM, MODULE].map((evc, index) => {
    const chart = join(scratch, `${index}.html`);
    run(evc, ["verify", "examples/shop", "--chart", chart]);
    return readFileSync(chart, "utf8");
  });
  assert.equal(found, expected);
});

test("the module says what needs the program", () => {
  for (const line of ["prove a.evml", "run a.evml", "build a.evml", "verify examples/shop --agree"]) {
    const { status, stderr } = run(MODULE, line.split(" "));
    assert.equal(status, 2);
    assert.match(stderr, /needs an installed evc/);
  }
});

/** What a language server answers about a text with an include and a name of the library. */
async function answers([program, ...start], signal) {
  const env = { ...process.env, XDG_CACHE_HOME: join(scratch, "cache") };
  rmSync(env.XDG_CACHE_HOME, { recursive: true, force: true });
  const server = spawn(program, [...start, "lsp"], { env, signal });
  const connection = createMessageConnection(server.stdout, server.stdin);
  const published = new Promise((resolve) => connection.onNotification("textDocument/publishDiagnostics", resolve));
  connection.listen();
  const rootUri = pathToFileURL(scratch).href;
  const textDocument = { uri: `${rootUri}/main.evml` };
  const text = "import imax\ninclude part\n(* é *)\nlet most = imax part_main missing ;;\n";
  const at = (character) => ({ textDocument, position: { line: 3, character } });
  const found = [await connection.sendRequest("initialize", { rootUri, capabilities: {} })];
  await connection.sendNotification("textDocument/didOpen", { textDocument: { ...textDocument, languageId: "evml", version: 1, text } });
  found.push(await published);
  for (const [method, params] of [
    ["textDocument/definition", at(12)],
    ["textDocument/definition", at(17)],
    ["textDocument/hover", at(12)],
    ["textDocument/completion", at(13)],
    ["workspace/symbol", { query: "twice" }],
  ]) {
    const answer = await connection.sendRequest(method, params);
    assert.ok(answer !== null && answer.length !== 0, method);
    found.push(answer);
  }
  await connection.sendRequest("shutdown");
  await connection.sendNotification("exit");
  found.push(await once(server, "exit"));
  connection.dispose();
  return found;
}

test("the language servers give the same answers", { timeout: 120_000 }, async ({ signal }) => {
  writeFileSync(join(scratch, "part.evml"), "specification part\nlet twice = 2 ;;\ninput go : Int\nmain ((\\slf. \\n. {}) o go'base) @ {}\n");
  assert.deepEqual(await answers(MODULE, signal), await answers(PROGRAM, signal));
});
