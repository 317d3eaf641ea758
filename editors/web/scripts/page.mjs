// Writes the static page to out/site, and the program for Node.js to out/evc.cjs. Both need out/evc.wasm.

import { copyFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

import { catalog } from "./catalog.mjs";
import { root } from "./markdown.mjs";

process.chdir(`${root}editors/web`);
await build({
  entryPoints: ["src/page/main.ts", "src/workers/runner.ts", "src/workers/server.ts"],
  entryNames: "[name]",
  outdir: "out/site",
  format: "esm",
  bundle: true,
  minify: true,
});
await build({ entryPoints: ["src/node.ts"], outfile: "out/evc.cjs", platform: "node", bundle: true, minify: true });
for (const name of ["index.html", "style.css"]) copyFileSync(`src/page/${name}`, `out/site/${name}`);
copyFileSync("../vscode/images/file.svg", "out/site/icon.svg");
copyFileSync("out/evc.wasm", "out/site/evc.wasm");
writeFileSync("out/site/catalog.json", JSON.stringify(catalog()));
