// The colours of evml and TOML. The words of evml are those of the grammar for VS Code.

import { HighlightStyle, StreamLanguage, syntaxHighlighting, type StringStream } from "@codemirror/language";
import { toml as tomlMode } from "@codemirror/legacy-modes/mode/toml";
import { tags } from "@lezer/highlight";

import grammar from "../../../vscode/syntaxes/evml.tmLanguage.json";

/** The token of CodeMirror for the start of a scope of the grammar. */
const TOKENS = Object.entries({
  "keyword.": "keyword",
  "storage.": "keyword",
  "support.": "typeName",
  "entity.": "typeName",
  "constant.": "number",
});

const { keywords, types, literals } = grammar.repository;
const RULES: [RegExp, string | null][] = [
  [/"(?:[^"\\]|\\.)*"?|``[^`]*(?:``)?|`[^`]*`?/y, "string"],
  [/[a-zA-Z_][\w-]*''?(?:base|send|broadcast|bcast|verify|state|memory|undelivered)(?![\w'-])/y, "labelName"],
  // These words are keywords only at the start of a declaration.
  [/^(?:process|action|enable|carry|volatile|lemma|refines|response|convergence)(?= )/y, "keyword"],
  ...[...keywords.patterns, ...types.patterns, ...literals.patterns].flatMap((rule): [RegExp, string][] => {
    const token = TOKENS.find(([start]) => rule.name.startsWith(start))?.[1];
    return rule.match && token ? [[new RegExp(rule.match, "y"), token]] : [];
  }),
  [/[a-zA-Z_][\w'-]*/y, null],
];

/** The number of open comments. */
type State = { depth: number };

function token(stream: StringStream, state: State): string | null {
  if (state.depth > 0 || stream.match("(*", false)) {
    do {
      if (stream.match("(*")) state.depth += 1;
      else if (stream.match("*)")) state.depth -= 1;
      else stream.next();
    } while (state.depth > 0 && !stream.eol());
    return "comment";
  }
  for (const [pattern, name] of RULES) {
    pattern.lastIndex = stream.pos;
    if (!pattern.test(stream.string)) continue;
    stream.pos = pattern.lastIndex;
    return name;
  }
  stream.next();
  return null;
}

export const evml = StreamLanguage.define<State>({
  name: "evml",
  startState: () => ({ depth: 0 }),
  token,
  languageData: {
    commentTokens: { block: { open: "(*", close: "*)" } },
    closeBrackets: { brackets: ["(", "[", "{", '"'] },
    wordChars: "'-",
  },
});

export const toml = StreamLanguage.define(tomlMode);

/** The style sheet gives these classes their colours, in dark and in light. */
export const colours = syntaxHighlighting(
  HighlightStyle.define([
    { tag: tags.keyword, class: "keyword" },
    { tag: [tags.typeName, tags.atom], class: "type" },
    { tag: [tags.labelName, tags.propertyName], class: "message" },
    { tag: tags.string, class: "string" },
    { tag: tags.number, class: "number" },
    { tag: tags.comment, class: "comment" },
  ]),
);
