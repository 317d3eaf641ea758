// A real editor with the packaged extension, and the ways in which a person uses it.
//
// `CODE_SERVER` names the editor's `entry.js`; the wrapper `code-server` would outlive the test. With Node.js 20, the
// editor opens, but no extension starts. Pictures of what was seen are left in `out/seen`.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";

import { chromium } from "playwright-core";

const out = fileURLToPath(new URL("../out", import.meta.url));
const folders = process.env.PATH.split(delimiter);

/** No step is decided by its time. This limit only says that something will never come. */
const LIMIT = 120_000;

const SETTINGS = {
  "workbench.startupEditor": "none",
  "workbench.colorTheme": "Default Light Modern",
  "workbench.editor.enablePreview": false,
  "window.commandCenter": false,
  // The chat would take the keyboard.
  "chat.disableAIFeatures": true,
  "workbench.secondarySideBar.defaultVisibility": "hidden",
};

/** Opens a folder with some files, and gives the editor to `use`. `evc` is the program, or undefined for none. */
export async function withEditor({ name, evc, files }, use) {
  assert.ok(process.env.CODE_SERVER, "CODE_SERVER has to name the editor; `.ci/editors` installs one");
  const home = mkdtempSync(join(tmpdir(), "evml-editor-"));
  const work = join(home, "work");
  for (const folder of [work, join(home, "data/User"), join(out, "seen")]) mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(work, file), text);
  writeFileSync(join(home, "data/User/settings.json"), JSON.stringify(SETTINGS));
  if (evc !== undefined) symlinkSync(evc, join(home, "evc"));

  const env = {
    ...process.env,
    PATH: [home, ...folders.filter((folder) => !existsSync(join(folder, "evc")))].join(delimiter),
    // Otherwise the editor takes the search path of a login shell, and asks a marketplace for extensions.
    VSCODE_CLI: "1",
    EXTENSIONS_GALLERY: "{}",
    XDG_CONFIG_HOME: home,
  };
  const start = [process.env.CODE_SERVER, "--user-data-dir", join(home, "data"), "--extensions-dir", join(home, "extensions")];
  execFileSync(process.execPath, [...start, "--install-extension", join(out, "evml.vsix")], { env });
  const options = ["--bind-addr", "127.0.0.1:0", "--auth", "none", "--disable-telemetry", "--disable-update-check", "--disable-workspace-trust"];
  const server = spawn(process.execPath, [...start, ...options, work], { env, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(server, "exit");
  const executablePath = process.env.CHROMIUM ?? folders.map((folder) => join(folder, "chromium")).find(existsSync);
  const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const editor = new Editor(page, name);
  try {
    const address = await new Promise((resolve, reject) => {
      ended.then(() => reject(new Error("the editor does not start")));
      server.stdout.on("data", (text) => /HTTP server listening on (\S+)/.test(text) && resolve(/listening on (http\S+)/.exec(text)[1]));
    });
    page.setDefaultTimeout(LIMIT);
    await page.goto(`${address}?folder=${work}`);
    await page.locator(".explorer-item").first().waitFor();
    await use(editor, page);
  } catch (error) {
    await editor.picture("failed");
    throw error;
  } finally {
    await browser.close();
    server.kill();
    await ended;
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  }
}

class Editor {
  constructor(page, name) {
    this.page = page;
    this.name = name;
  }

  picture(title) {
    return this.page.screenshot({ path: join(out, "seen", `${this.name}-${title}.png`) });
  }

  async #pick(keys, text) {
    await this.page.keyboard.press(keys);
    await this.page.locator(".quick-input-widget .quick-input-box input").fill(text);
    const row = this.page.locator(".quick-input-list .monaco-list-row").first();
    await row.filter({ hasText: text.replace(/^>/, "") }).waitFor();
    await this.page.keyboard.press("Enter");
  }

  /** Runs a command of the palette. */
  command(title) {
    return this.#pick("F1", `>${title}`);
  }

  /** The text of a file, while it is shown. Its tab appears sooner, when the palette still lacks the commands for its language. */
  text(file) {
    return this.page.locator(`.editor-instance .monaco-editor[data-uri$="${file}"]`).first();
  }

  /** Closes all tabs and messages, and opens a file. */
  async open(file) {
    await this.command("View: Close All Editors");
    await this.command("Notifications: Clear All Notifications");
    await this.#pick("Control+P", file);
    await this.text(file).waitFor();
  }

  /** A message of the kind `info`, `warning` or `error`. */
  message(kind, text) {
    return this.page.locator(`.notification-toast:has(.codicon-${kind})`, { hasText: text }).first();
  }

  /** The chart beside the text. */
  get chart() {
    return this.page.locator("iframe.webview").filter({ visible: true }).contentFrame().locator("iframe").contentFrame();
  }

  /** Repeats a step until something is visible. A lens or a type that appears moves the text under the pointer. */
  async until(result, step) {
    for (let tries = 0; !(await result.isVisible()); tries += 1) {
      assert.ok(tries < 20, `never visible: ${result}`);
      await step();
      await result.waitFor({ timeout: LIMIT / 20 }).catch((error) => assert.equal(error.name, "TimeoutError"));
    }
  }
}
