// Collects the examples and the steps of the tutorial, as `src/page/catalog.ts` describes them.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("../../../", import.meta.url));

const read = (path) => readFileSync(root + path, "utf8").replaceAll("\r\n", "\n");
const stem = (name) => name.replace(/\.\w+$/, "");

/** Adds a specification, and the files that it includes or refines. */
function add(path, texts) {
  if (path in texts || !existsSync(root + path)) return;
  texts[path] = read(path);
  for (const [, quoted, name] of texts[path].matchAll(/^(?:include|refines) (?:"(.*?)"|(\S+))/gm)) {
    add(posix.join(path, "..", quoted ?? `${name}.evml`), texts);
  }
}

/** The entry for the folder of an example, if it has a specification and a configuration. */
function example(id, texts) {
  const folder = `/examples/${id}`;
  const names = readdirSync(root + folder).sort();
  const specifications = names.filter((name) => name.endsWith(".evml"));
  const all = names.filter((name) => name.endsWith(".toml") && read(`${folder}/${name}`).includes("[locations]"));

  const specification = specifications.find((name) => stem(name) === id) ?? specifications[0];
  const others = specifications.filter((name) => name !== specification);
  const own = all.filter((name) => !others.some((other) => name.startsWith(stem(other))));
  if (specification === undefined || own.length === 0) return [];
  for (const name of own) texts[`${folder}/${name}`] = read(`${folder}/${name}`);
  add(`${folder}/${specification}`, texts);
  // A configuration with `[verify]` is small enough for a search.
  const isSmall = (name) => /^\[verify[\].]/m.test(texts[`${folder}/${name}`]) && name !== "full.toml";
  const configurations = [...own.filter(isSmall), ...own.filter((name) => !isSmall(name))];
  const [heading, introduction] = read(`${folder}/README.md`).split("\n\n");
  // An introduction that ends in a colon leads to a command for a terminal.
  const guide = introduction.replace(/:$/, ".");
  return [{ id, title: heading.replace("# ", ""), isStep: false, guide, folder, specification, configurations }];
}

/** A step for each section of the tutorial. One without files keeps those of the step that its commands name. */
function steps(texts) {
  const found = [];
  for (const section of read("stdlib/doc/tutorial.md").split(/^## /m).slice(1)) {
    const title = section.slice(0, section.indexOf("\n"));
    const files = {};
    const guide = section
      .slice(title.length)
      .replace(/Save this as `.*`:/g, "")
      .replace(/^```text\n[^]*?^```\n/gm, "")
      .replace(/^```(evml|toml) (\S+)\n([^]*?)^```\n/gm, (block, language, name, text) => {
        if (language in files) return block;
        files[language] = name;
        texts[`/tutorial/${name}`] = text;
        return `\`\`\`file\n${name}\n\`\`\`\n`;
      });
    const earlier = found.find(({ specification }) => guide.includes(specification)) ?? found.at(-1);
    found.push({
      id: title.toLowerCase().replace(/\W+/g, "-"),
      title,
      isStep: true,
      guide,
      folder: "/tutorial",
      specification: files.evml ?? earlier.specification,
      configurations: files.toml ? [files.toml] : earlier.configurations,
    });
  }
  return found;
}

export function catalog() {
  const texts = {};
  const ids = readdirSync(`${root}examples`).filter((id) => existsSync(`${root}examples/${id}/README.md`));
  const entries = [...steps(texts), ...ids.sort().flatMap((id) => example(id, texts))];
  return { version: /^version = "(.*)"/m.exec(read("Cargo.toml"))[1], entries, texts };
}
