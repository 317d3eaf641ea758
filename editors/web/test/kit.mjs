// The program, the module and the browser for the tests.

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

import { root } from "../scripts/markdown.mjs";
import { serve } from "../scripts/serve.mjs";

/** The two forms of evc, as the start of a command line. */
export const PROGRAM = [process.env.EVC ?? join(process.env.CARGO_TARGET_DIR ?? `${root}target`, "debug/evc")];
export const MODULE = [process.execPath, `${root}editors/web/out/evc.cjs`];

/** The exit status and the output of a command. */
export function run([program, ...start], words, cwd = root) {
  const { error, status, stdout, stderr } = spawnSync(program, [...start, ...words], { cwd, encoding: "utf8" });
  if (error) throw error;
  return { status, stdout, stderr };
}

/** Serves the page, and starts the Chromium that `CHROMIUM` names or that is on the PATH. */
export async function browse() {
  const found = process.env.PATH.split(delimiter).map((folder) => join(folder, "chromium")).find(existsSync);
  const executablePath = process.env.CHROMIUM ?? found;
  const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
  const { address, end } = await serve(0);
  return { browser, address, end: () => Promise.all([browser.close(), end()]) };
}

/** The status line, once the command has ended. */
export async function verdict(page) {
  return page.locator("#status:not(.busy):not(:empty):not(.outdated)").textContent();
}

/** Replaces the text in an editor. */
export async function write(page, editor, text) {
  await page.click(`#${editor}-tab`);
  await page.click(`#${editor} .cm-content`);
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(text);
}

/** Runs a command line. */
export async function enter(page, line) {
  await page.fill("#command", line);
  await page.press("#command", "Enter");
}
