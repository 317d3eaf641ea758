// Collects the examples, the steps of the tutorial and the specifications of the manual, as `src/page/catalog.ts` describes them.

import { existsSync, readdirSync } from "node:fs";
import { posix } from "node:path";

import { isWhole, MANUAL, pages, parts, placeOf, read, relinked, root } from "./markdown.mjs";

export const TUTORIAL = `${MANUAL}/tutorial.md`;

const stem = (name) => name.replace(/\.\w+$/, "");

/** Lets the links of a text lead into the manual beside the playground. */
const linked = (prose, page) => relinked(prose, page, (path) => `manual/${placeOf(path)}`);

/** Whether the module has all commands of a block. */
export const canRun = ({ text }) => text.trimEnd().split("\n").every((line) => /^evc (check|sim|verify|graph) /.test(line));

/** Adds a specification, and the files that it includes or refines. */
function add(path, texts) {
  if (path in texts || !existsSync(root + path)) return;
  texts[path] = read(path);
  for (const [, quoted, name] of texts[path].matchAll(/^(?:include|refines) (?:"(.*?)"|(\S+))/gm)) {
    add(posix.join(path, "..", quoted ?? `${name}.evml`), texts);
  }
}

/** The configurations that released addresses imply, for the examples in which another one would now come first. */
const USUAL_CONFIGURATIONS = { aneris: "swap.toml" };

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
  const sorted = [...own.filter(isSmall), ...own.filter((name) => !isSmall(name))];
  const usual = USUAL_CONFIGURATIONS[id] ?? sorted[0];
  const configurations = [usual, ...sorted.filter((name) => name !== usual)];
  const [heading, introduction] = read(`${folder}/README.md`).split("\n\n");
  // An introduction that ends in a colon leads to a command for a terminal.
  const guide = linked(`${introduction.replace(/:$/, ".")} [More](README.md)`, `examples/${id}/README.md`);
  return [{ id, title: heading.replace("# ", ""), kind: "example", guide, folder, specification, configurations }];
}

/** The part of a step's guide for a part of the tutorial. Commands, and the files that have an editor, become buttons. */
function guideFor(part, before) {
  const block = (language, text) => `\`\`\`${language}\n${text}\`\`\`\n`;
  if (part.prose !== undefined) return linked(part.prose.replace(/Save this as `.*`:/g, ""), TUTORIAL);
  if (part.name?.endsWith(".proof")) return `\`${part.name}\`:\n\n${block("text", part.text)}\n`;
  if (part.name !== undefined) return block("file", `${part.name}\n`);
  if (part.language === "text") return canRun(before) ? "" : `It prints:\n\n${block("text", part.text)}`;
  if (canRun(part)) return block("sh", part.text);
  return `With an installed evc:\n\n${block("text", part.text)}\n`;
}

/** A step for each section of the tutorial. One without files keeps those of the step that it names. */
function steps(texts) {
  const found = [];
  for (const section of read(TUTORIAL).split(/^## /m).slice(1)) {
    const title = section.slice(0, section.indexOf("\n"));
    const all = parts(section.slice(title.length));
    const files = all.filter(({ name }) => name !== undefined);
    for (const { name, text } of files) texts[`/tutorial/${name}`] = text;
    const guide = all.map((part, at) => guideFor(part, all[at - 1])).join("");
    const earlier = found.find(({ specification }) => guide.includes(specification)) ?? found.at(-1);
    const file = (language) => files.find((part) => part.language === language)?.name;
    found.push({
      id: title.toLowerCase().replace(/\W+/g, "-"),
      title,
      kind: "step",
      guide,
      folder: "/tutorial",
      specification: file("evml") ?? earlier.specification,
      configurations: file("toml") ? [file("toml")] : earlier.configurations,
    });
  }
  return found;
}

const NO_CONFIGURATION = `# The manual has no configuration for this example. Simulate and Verify need one,
# with the locations, and a value for each parameter.
[locations]
a = "127.0.0.1:7001"

[parameters]
`;

/** An entry for each whole specification on a page of the manual, in order. */
function blocks(page, texts) {
  const own = stem(posix.basename(page));
  const folder = `/manual/${own}`;
  const all = parts(read(page));
  const title = all[0].prose.split("\n")[0].replace("# ", "");
  for (const { name, text } of all.filter(({ name }) => name !== undefined)) texts[`${folder}/${name}`] = text;
  return all.filter(isWhole).map(({ name, text }, at) => {
    const specification = name ?? `example-${at + 1}.evml`;
    const commands = all.flatMap((part) => (part.language === "sh" ? part.text.split("\n") : []));
    const used = commands.filter((line) => line.includes(` ${specification}`)).join(" ").match(/\S+\.toml/g) ?? [];
    const usual = `${stem(specification)}.toml`;
    const isConfiguration = (name) => texts[`${folder}/${name}`]?.includes("[locations]");
    const configurations = [...new Set([usual, ...used])].filter(isConfiguration);
    const isConfigured = configurations.length > 0;
    texts[`${folder}/${specification}`] = text;
    if (!isConfigured) texts[`${folder}/${usual}`] = NO_CONFIGURATION;
    const advice = isConfigured ? "" : " You can edit and check it. To simulate or verify it, you need a `main`, and a configuration in the second tab.";
    const guide = linked(`This example is from the page [${title}]() of the manual.${advice}`, page);
    const shown = commands.map((line) => line.split(" ")).find(([, name, file]) => ["sim", "verify"].includes(name) && file === specification);
    const command = isConfigured ? (shown?.[1] ?? "verify") : "check";
    return {
      id: `manual-${own}-${at + 1}`, title, kind: "block", guide, folder, specification, command,
      configurations: isConfigured ? configurations : [usual],
    };
  });
}

export function catalog() {
  const texts = {};
  const ids = readdirSync(`${root}examples`).filter((id) => existsSync(`${root}examples/${id}/README.md`));
  const entries = [
    ...steps(texts),
    ...ids.sort().flatMap((id) => example(id, texts)),
    ...pages().filter((page) => page !== TUTORIAL).flatMap((page) => blocks(page, texts)),
  ];
  const version = /^version = "(.*)"/m.exec(read("Cargo.toml"))[1];
  return { version, repository: process.env.SITE_REPOSITORY, entries, texts };
}
