// The examples and the steps of the tutorial. `scripts/catalog.mjs` collects them from the repository.

import type { Texts } from "../workers/memory";

/** An example, or a step of the tutorial. */
export interface Entry {
  /** Its name in addresses. */
  id: string;
  title: string;
  isStep: boolean;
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
  entries: Entry[];
  texts: Texts;
}
