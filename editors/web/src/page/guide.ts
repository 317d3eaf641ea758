// The text above the editor: the introduction of an example, or a step of the tutorial.

import type { Entry } from "./catalog";
import { button, byId, element, markdownWithLinks } from "./dom";

export interface Actions {
  /** Runs a command line. */
  run(line: string): void;
  /** Shows the editor of a file. */
  show(name: string): void;
  open(entry: Entry): void;
}

/** Shows the guide of an entry. Its commands and its files become buttons. */
export function showGuide(entry: Entry, steps: Entry[], actions: Actions): void {
  const isStep = entry.kind === "step";
  const text = markdownWithLinks(entry.guide);
  const replace = (language: string, make: (line: string) => HTMLElement): void => {
    for (const code of text.querySelectorAll(`pre > .language-${language}`)) {
      code.parentElement!.replaceWith(element("p", "buttons", ...code.textContent.trim().split("\n").map(make)));
    }
  };
  replace("sh", (line) => button("line", line, () => actions.run(line.replace(/^evc /, ""))));
  replace("file", (name) => button("file", `Show ${name}`, () => actions.show(name)));

  const at = steps.indexOf(entry);
  const link = (className: string, label: string, step: Entry | undefined): HTMLElement[] =>
    step ? [button(className, `${label}: ${step.title}`, () => actions.open(step))] : [];
  const links = isStep
    ? [...link("", "Back", steps[at - 1]), ...link("primary", "Next", steps[at + 1])]
    : link("", "Begin the tutorial", steps[0]);
  const guide = byId("guide");
  const title = isStep ? `Step ${at + 1} of ${steps.length}: ${entry.title}` : entry.title;
  guide.replaceChildren(element("h2", "", title), text, element("p", "buttons", ...links));
  guide.scrollTop = 0;
  document.body.classList.toggle("tutorial", isStep);
}
