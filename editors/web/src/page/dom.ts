// Elements of the page. Text from a specification becomes only text, never markup.

import DOMPurify from "dompurify";
import { Marked } from "marked";

export function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`the page has no element ${id}`);
  return found as T;
}

export function element<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  className: string,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[K] {
  const made = document.createElement(tag);
  made.className = className;
  made.append(...children);
  return made;
}

export function button(className: string, text: string, click: () => void): HTMLButtonElement {
  const made = element("button", className, text);
  made.type = "button";
  made.addEventListener("click", click);
  return made;
}

const TAGS = "p em strong code pre ul ol li h3 table thead tbody tr th td br hr".split(" ");

/** HTML without anything that runs, loads or leads elsewhere. */
export function sanitized(html: string): string {
  return DOMPurify.sanitize(html, { ALLOWED_TAGS: TAGS, ALLOWED_ATTR: ["class"] });
}

const escaped = (text: string): string => element("span", "", text).innerHTML;
const marked = new Marked({
  renderer: { image: ({ raw }) => escaped(raw) },
  // Without these, a tag is text.
  tokenizer: { html: () => undefined, tag: () => undefined },
});

/** Markdown as elements. Its HTML and pictures stay text, and its links lose their targets. */
export function markdown(text: string): HTMLElement {
  const made = element("div", "prose");
  made.innerHTML = sanitized(marked.parse(text, { async: false }));
  return made;
}

/** Markdown of the catalog as elements. Its links into the manual open a new tab, so that the edited texts stay. */
export function markdownWithLinks(text: string): HTMLElement {
  const made = element("div", "prose");
  const allowed = { ALLOWED_TAGS: [...TAGS, "a"], ALLOWED_ATTR: ["class", "href"], ALLOWED_URI_REGEXP: /^manual\// };
  made.innerHTML = DOMPurify.sanitize(marked.parse(text, { async: false }), allowed);
  for (const link of made.querySelectorAll("a")) link.target = "_blank";
  return made;
}

/** Makes buttons with the role `tab` show their panels. Returns the function that selects one. */
export function tabs(list: HTMLElement): (tab: HTMLElement) => void {
  const all = [...list.querySelectorAll<HTMLElement>("[role=tab]")];
  const select = (chosen: HTMLElement): void => {
    for (const tab of all) {
      tab.ariaSelected = String(tab === chosen);
      tab.tabIndex = tab === chosen ? 0 : -1;
      byId(tab.getAttribute("aria-controls")!).hidden = tab !== chosen;
    }
  };
  for (const tab of all) {
    tab.addEventListener("click", () => select(tab));
    tab.addEventListener("keydown", ({ key }) => {
      const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
      if (step === undefined) return;
      const shown = all.filter((other) => !other.hidden);
      const next = shown.at((shown.indexOf(tab) + step) % shown.length)!;
      select(next);
      next.focus();
    });
  }
  return select;
}
