// The packaged extension in a real editor, with and without an installed evc: `npm run test:editor`.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { withEditor } from "./code-server.mjs";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const read = (path) => readFileSync(root + path, "utf8");
const built = process.env.EVC ?? `${root}target/debug/evc`;

const SHOP = read("examples/shop/shop.evml");
const CONFIGURATION = read("examples/shop/shop.toml");

const files = {
  "broken.evml": SHOP.replace("charge'send bank", "charge'send unknown"),
  "shop.evml": SHOP,
  "shop.toml": CONFIGURATION,
  "shop.proof": "let unsold = forall l : Loc. was-sent ticket'base l l => value-at Shop'state shop ;;\nlet wrong = 1 + planted ;;\n",
  "kiosk.evml": SHOP,
  "kiosk.toml": CONFIGURATION.replace('bank = "bank"', 'bank = "true"'),
  "endless.evml": "specification endless\ninternal tick : Int\nprocess Count = \\slf. 0 on tick slf n s = (s + 1, {tick'send slf s}) ;;\n" +
    "invariant natural on n in Count'state == n >= 0 ;;\nmain Output (\\slf. {tick'send slf 0}) || Count\n",
  "endless.toml": '[locations]\na = "127.0.0.1:7001"\nb = "127.0.0.1:7002"\n',
};

/** The steps that need no installed evc. */
async function write(editor, page) {
  const problems = page.locator(".markers-panel .monaco-list-row:has(.marker-message)");
  await editor.open("broken.evml");
  await page.locator(".squiggly-error").first().waitFor();
  await editor.command("View: Focus Problems");
  await problems.filter({ hasText: "unknown name `unknown`" }).waitFor();
  await editor.picture("error");

  // A proof is checked with its specification, so only the planted name is unknown.
  await editor.open("shop.proof");
  await problems.filter({ hasText: "unknown name `planted`" }).waitFor();
  assert.equal(await problems.filter({ hasNotText: /`(planted|unknown)`/ }).count(), 0);

  await editor.open("kiosk.evml");
  await editor.command("evml: Simulate");
  await editor.message("error", /kiosk.toml:\d+:\d+: error.*expected `Loc`/).waitFor();
  await editor.text("kiosk.toml").waitFor();
  await problems.filter({ hasText: "expected `Loc`" }).waitFor();
  await editor.picture("configuration");
  await editor.command("View: Toggle Panel Visibility");

  await editor.open("shop.evml");
  const name = page.locator(".view-line span", { hasText: /^bank$/ }).first();
  await editor.until(page.locator(".monaco-hover", { hasText: "parameter bank : Loc" }).first(), async () => {
    await page.mouse.move(0, 0);
    await name.hover();
  });

  // There are other configurations, but Verify does not ask.
  const lens = page.locator(".codelens-decoration a", { hasText: "Verify" }).first();
  await editor.until(editor.message("error", '"one_owner" is violated'), () => lens.click());
  await editor.chart.getByText("shortest schedule").first().waitFor();
  await page.locator(".statusbar-item", { hasText: "Ln 17" }).first().waitFor();
  assert.ok(await editor.chart.locator("#view").evaluate((view) => view.scrollWidth <= view.clientWidth));
  await editor.picture("violated");

  await editor.open("shop.evml");
  await editor.command("evml: Choose Configuration");
  await page.locator(".quick-input-list .monaco-list-row", { hasText: "kiosk.toml" }).click();
  await editor.command("evml: Simulate");
  await editor.message("error", "kiosk.toml").waitFor();

  await editor.open("endless.evml");
  await editor.command("evml: Verify");
  await editor.message("warning", "the search may never end").waitFor();
  await editor.picture("endless");
  await page.locator(".notification-toast .monaco-button", { hasText: "Cancel" }).click();

  await editor.command("View: Close All Editors");
  await editor.command("evml: New Example Specification");
  await editor.text("counter.evml").waitFor();
  await editor.command("evml: Verify");
  await editor.message("info", "verified: in every state").waitFor();
  await editor.command("evml: Simulate");
  await editor.chart.locator("#picture").getByText("total").first().waitFor();
  await page.locator(".view-lines").first().click();
  await page.keyboard.press("Control+End");
  await page.keyboard.type("\nclass Extra = tot");
  await page.keyboard.press("Control+Space");
  await page.locator(".suggest-widget .monaco-list-row", { hasText: "total'base" }).first().waitFor();
  await editor.picture("completion");
  await page.keyboard.press("Escape");
  await editor.open("shop.evml");
}

test("with an installed evc", async () => {
  assert.ok(existsSync(built), "EVC has to name the program");
  await withEditor({ name: "installed", evc: built, files }, async (editor, page) => {
    await write(editor, page);
    await editor.command("evml: Show Generated Rust");
    await editor.text("shop.rs").waitFor();
  });
});

test("without one", async () => {
  await withEditor({ name: "module", evc: undefined, files }, async (editor, page) => {
    await write(editor, page);
    await editor.command("evml: Prove");
    await editor.message("error", "needs an installed evc").waitFor();
  });
});
