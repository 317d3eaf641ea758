// The packed extension, outside the clone: it runs evc where none is installed, and prefers one that is.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { buildSync } from "esbuild";

const scratch = mkdtempSync(join(tmpdir(), "evml-vsix-"));
after(() => rmSync(scratch, { recursive: true }));
execFileSync("python3", ["-m", "zipfile", "--extract", "out/evml.vsix", scratch]);
cpSync("../../examples/shop", join(scratch, "shop"), { recursive: true });
const folder = join(scratch, "extension/out");
const outfile = join(scratch, "launcher.cjs");
buildSync({ entryPoints: ["src/launcher.ts"], outfile, platform: "node", bundle: true });
const { choose } = createRequire(import.meta.url)(outfile);

test("without an installed evc, the module of the extension verifies", () => {
  process.env.PATH = scratch;
  const { command, args, env } = choose("evc", folder);
  const { status, stdout } = spawnSync(command, [...args, "verify", "shop"], { cwd: scratch, env, encoding: "utf8" });
  assert.equal(status, 1);
  assert.match(stdout, /guarantee one_owner: violated/);
});

test("an installed evc comes first, and one that the settings name is never replaced", () => {
  process.env.PATH = scratch;
  assert.equal(choose("/missing/evc", folder).command, "/missing/evc");
  process.env.PATH = dirname(process.env.EVC);
  assert.deepEqual(choose("evc", folder), { command: "evc", args: [], env: {} });
});
