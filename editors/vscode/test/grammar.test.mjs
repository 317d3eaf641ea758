// The colours of the grammar, line by line, compared with `colours.txt`, and with the compiler.
//
// Under each line of a program stands one letter for each of its characters. The programs are those of
// the repository at the time when somebody looked at the file: with BLESS=1 it is written anew. What
// they are today has to be coloured the way `evc` reads it.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import oniguruma from "vscode-oniguruma";
import textmate from "vscode-textmate";

const here = dirname(fileURLToPath(import.meta.url));
const root = join(here, "../../..");
const snapshot = join(here, "colours.txt");
const traps = "tests/language/rejected/traps.txt";

/** What the letters mean; the first scope that fits the innermost of a token decides. */
const letters = [
  ["comment.block.documentation", "d"],
  ["comment", "c"],
  ["constant.character.escape", "e"],
  ["string", "s"],
  ["constant.other.token", "t"],
  ["constant", "n"],
  ["support.function.message", "m"],
  ["variable.other.message", "M"],
  ["variable.other.property", "p"],
  ["support.class", "f"],
  ["support.type", "T"],
  ["entity.name.type.parameter", "a"],
  ["entity", "D"],
  ["variable.parameter", "D"],
  ["keyword.operator.combinator", "O"],
  ["keyword.operator", "o"],
  ["storage", "k"],
  ["keyword", "k"],
];

function letter(scopes) {
  for (const scope of [...scopes].reverse()) {
    const found = letters.find(([prefix]) => scope.startsWith(prefix));
    if (found) return found[1];
  }
  return " ";
}

async function grammar() {
  const wasm = readFileSync(createRequire(import.meta.url).resolve("vscode-oniguruma/release/onig.wasm"));
  await oniguruma.loadWASM(wasm);
  const path = join(here, "../syntaxes/evml.tmLanguage.json");
  const registry = new textmate.Registry({
    onigLib: Promise.resolve({
      createOnigScanner: (patterns) => new oniguruma.OnigScanner(patterns),
      createOnigString: (text) => new oniguruma.OnigString(text),
    }),
    loadGrammar: async () => textmate.parseRawGrammar(readFileSync(path, "utf8"), path),
  });
  return registry.loadGrammar("source.evml");
}

/** The specifications in a folder. */
function specifications(folder) {
  const names = readdirSync(folder, { recursive: true }).sort();
  const own = names.filter((name) => name.endsWith(".evml") && !/node_modules|target/.test(name));
  return own.map((name) => join(folder, name));
}

/** The programs of the examples, then those in which people go wrong. */
function programs() {
  const found = [["corners.evml", readFileSync(join(here, "corners.evml"), "utf8")]];
  // Single forms, which need not be whole programs. Each begins with its title.
  for (const each of readFileSync(join(here, "forms.txt"), "utf8").split(/^==== /m).slice(1)) {
    const [title, ...lines] = each.split("\n");
    found.push([title, lines.join("\n")]);
  }
  for (const path of specifications(join(root, "examples"))) {
    found.push([relative(root, path), readFileSync(path, "utf8")]);
  }
  // Each begins with its title; what the compiler says of it follows a line of four dashes.
  const cases = readFileSync(join(root, traps), "utf8").split(/^==== /m).slice(1);
  for (const each of cases) {
    const [title, ...lines] = each.split("\n");
    const end = lines.findIndex((line) => line.startsWith("----"));
    found.push([title, lines.slice(0, end).join("\n")]);
  }
  return found;
}

function coloured(rules, text) {
  let stack = textmate.INITIAL;
  const shown = [];
  for (const line of text.trimEnd().split("\n")) {
    const { tokens, ruleStack } = rules.tokenizeLine(line, stack);
    stack = ruleStack;
    const colours = tokens.map(({ startIndex, endIndex, scopes }) =>
      letter(scopes).repeat(Math.min(endIndex, line.length) - startIndex),
    );
    shown.push(`| ${line}`.trimEnd(), `  ${colours.join("")}`.trimEnd());
  }
  return shown.join("\n");
}

/** The programs that the file shows, with their names. */
function recorded(text) {
  const parts = text.split(/^==== /m).slice(1);
  return parts.map((part) => {
    const [name, ...lines] = part.split("\n");
    const own = lines.filter((line) => line.startsWith("|")).map((line) => line.slice(2));
    return [name, own.join("\n")];
  });
}

test("colours are those that were looked at", async () => {
  const rules = await grammar();
  const show = (all) =>
    all.map(([name, text]) => `==== ${name}\n${coloured(rules, text)}\n`).join("\n");
  if (process.env.BLESS) writeFileSync(snapshot, show(programs()));
  const expected = readFileSync(snapshot, "utf8");
  assert.ok(recorded(expected).length > 20, "the programs are gone");
  assert.equal(show(recorded(expected)), expected);
});

/** The colours that a token of a sort may have, where they have to do with it at all. */
const fitting = {
  doc: /d/,
  string: /s/,
  token: /t/,
  "token-list": /t/,
  integer: /n/,
  real: /n/,
  "type-variable": /a/,
  word: /[kOfoTn]/,
  name: /[^cdstk]/,
  symbol: /[^cdst]/,
};

test("every specification has the colours of what the compiler reads", async (context) => {
  const built = ["debug", "release"].map((kind) => join(root, "target", kind, "evc"));
  const evc = process.env.EVC ?? built.find(existsSync);
  if (evc === undefined) return context.skip("there is no evc: build it, or name it with EVC");
  const rules = await grammar();
  const files = ["examples", "tests/specs", "editors/vscode/test"].flatMap((folder) =>
    specifications(join(root, folder)),
  );
  assert.ok(files.length > 20, "the specifications are gone");
  for (const file of files) {
    const text = readFileSync(file, "utf8");
    const shown = coloured(rules, text).split("\n");
    const tokens = spawnSync(evc, ["dump", file, "--phase", "tokens"], { encoding: "utf8" });
    for (const row of tokens.stdout.split("\n")) {
      const [, line, column, sort] = /^(\d+):(\d+)\s+(\S+)/.exec(row) ?? [];
      // The `std` of `include std/link` is a part of a name.
      if (fitting[sort] === undefined || row.endsWith(" std")) continue;
      // Two signs stand before each line, and two lines stand for one.
      const [source, colours] = [shown[2 * line - 2], shown[2 * line - 1]].map((one) => one.slice(2));
      const before = [...source].slice(0, column - 1).join("").length;
      const colour = colours[before] ?? " ";
      assert.match(colour, fitting[sort], `${relative(root, file)}:${line}:${column}: a ${sort}`);
    }
  }
});
