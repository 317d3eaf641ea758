// The examples, the steps of the tutorial, and the specifications of the manual.
// `scripts/catalog.mjs` collects them from the repository.

import type { Texts } from "../workers/memory";

/** A specification with its configurations. */
export interface Entry {
  /** Its name in addresses. */
  id: string;
  title: string;
  /** A step of the tutorial, an example of the repository, or a block of the manual, which is not in the menu. */
  kind: "step" | "example" | "block";
  /** The command with which the command line begins, if it is not `verify`. */
  command?: string;
  /** The text above the editor, as Markdown. */
  guide: string;
  folder: string;
  /** The names of its files in the folder. The usual configuration is the first. */
  specification: string;
  configurations: string[];
}

export interface Catalog {
  /** The version of evc. */
  version: string;
  /** The address of the source code, if the site is published. */
  repository?: string;
  entries: Entry[];
  texts: Texts;
}
