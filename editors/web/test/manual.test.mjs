// The manual in a real browser.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { after, test } from "node:test";

import { catalog } from "../scripts/catalog.mjs";
import { DIAGNOSTICS, isWhole, pages, parts, read, root } from "../scripts/markdown.mjs";
import { browse, verdict } from "./kit.mjs";

const { browser, address, end } = await browse();
after(end);

const { entries } = catalog();
const files = readdirSync(`${root}editors/web/out/site/manual`, { recursive: true });
const addresses = files.filter((name) => name.endsWith(".html") && name !== "404.html").map((name) => `${address}manual/${name}`);

/** Runs a test with a new page, which must have no error, and must ask no other host for anything. */
function onPage(name, use, options = {}) {
  test(name, async () => {
    const context = await browser.newContext(options);
    context.setDefaultTimeout(60_000);
    const wrong = [];
    context.on("request", (request) => request.url().includes(address.slice(0, -1)) || /^data:/.test(request.url()) || wrong.push(request.url()));
    context.on("response", (response) => response.ok() || wrong.push(`${response.status()} ${response.url()}`));
    context.on("weberror", (error) => wrong.push(error.error()));
    await use(await context.newPage());
    await context.close();
    assert.deepEqual(wrong, []);
  });
}

const withoutIndex = (url) => url.replace(/index\.html/, "");

onPage("each page fits a phone, and each link leads to a page and a heading", async (page) => {
  const targets = new Set([address, ...files.map((name) => `${address}manual/${name}`)]);
  const links = new Map();
  for (const url of addresses) {
    await page.goto(url);
    const found = await page.evaluate(() => ({
      width: document.documentElement.scrollWidth,
      ids: [...document.querySelectorAll("[id]")].map(({ id }) => id),
      links: [...document.links].filter((link) => link.host === location.host).map(({ href }) => href),
    }));
    assert.equal(found.width, 360, url);
    targets.add(withoutIndex(url));
    for (const id of found.ids) targets.add(`${withoutIndex(url)}#${id}`);
    for (const link of found.links) links.set(decodeURI(withoutIndex(link)), url);
  }
  const examples = [...links.keys()].filter((link) => entries.some(({ id }) => link === `${address}#example=${id}`));
  assert.deepEqual([...links].filter(([link]) => !targets.has(link) && !examples.includes(link)), []);
  const ofManual = examples.filter((link) => !links.get(link).includes("/repository/"));
  assert.equal(ofManual.length, pages().flatMap((path) => parts(read(path))).filter(isWhole).length);
}, { viewport: { width: 360, height: 740 } });

onPage("each specification of the manual compiles in the playground", async (page) => {
  for (const { id, specification } of entries.filter(({ kind }) => kind === "block")) {
    await page.goto(`${address}#example=${id}&run=check+${specification}`);
    await page.waitForURL(new RegExp(`#v=.*&example=${id}&`));
    assert.match(await verdict(page), /: ok, /, id);
  }
});

onPage("a search leads to a section, whose example has colours and runs in the playground", async (page) => {
  await page.goto(`${address}manual/`);
  await page.click(".DocSearch-Button");
  await page.fill("#localsearch-input", "timed delays");
  await page.click(".result[href$='verify.html#timed-delays']");
  const example = page.locator("figure", { hasText: "specification retry" });
  await example.waitFor();
  const colours = await example.locator(".line span").evaluateAll((words) => words.map((word) => getComputedStyle(word).color));
  assert.ok(new Set(colours).size >= 4, `${new Set(colours).size} colours`);
  await example.locator(".try").click();
  await page.waitForSelector("main:not([inert]) #verify");
  await page.click("#verify");
  assert.equal(await verdict(page), "guarantee once: violated\nguarantee served: not checked, because something else is violated");
  const [manual] = await Promise.all([page.waitForEvent("popup"), page.click("#guide a")]);
  await manual.locator("h1", { hasText: "Verification" }).waitFor();
});

onPage("the first page has the installation, and leaves its lists to the sidebar", async (page) => {
  await page.goto(`${address}manual/`);
  assert.match(await page.textContent(".vp-doc"), /cargo install/);
  assert.equal(await page.locator(".vp-doc li").count(), 0);
  const listed = [...read("stdlib/doc/README.md").matchAll(/^- \[(.*?)\]/gm)].map(([, text]) => text);
  assert.deepEqual(await page.locator(".VPSidebar a").allTextContents(), listed);
});

onPage("a search for the code of a diagnostic finds its section first", async (page) => {
  await page.goto(`${address}manual/`);
  await page.click(".DocSearch-Button");
  for (const code of readdirSync(root + DIAGNOSTICS).map((name) => name.replace(".md", ""))) {
    await page.fill("#localsearch-input", code);
    await page.waitForSelector(`li:first-child > .result[href*='diagnostics.html#${code.toLowerCase()}-']`);
  }
});

onPage("each link of the playground leads to the manual", async (page) => {
  const links = new Set(entries.flatMap(({ guide }) => [...guide.matchAll(/\]\((manual\/[^)]*)\)/g)].map(([, link]) => link)));
  assert.ok(links.size > 20);
  for (const link of links) {
    await page.goto(address + link);
    if (link.includes("#")) assert.equal(await page.locator(`[id="${link.split("#")[1]}"]`).count(), 1, link);
  }
});
