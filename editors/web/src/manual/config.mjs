// The settings of VitePress. `scripts/manual.mjs` copies this folder beside the pages, and writes `site.json`.

import site from "./site.json";

const { base, repository, sidebar, grammar } = site;

/** Puts the name of its file above a block, and a link into the playground below it. */
function blocks(markdown) {
  const { fence } = markdown.renderer.rules;
  const { escapeHtml } = markdown.utils;
  markdown.renderer.rules.fence = (tokens, at, ...rest) => {
    const [, language, about] = /^(\S*) ?(.*)$/.exec(tokens[at].info);
    const { name, example } = JSON.parse(about || "{}");
    const plain = tokens.with(at, Object.assign(Object.create(tokens[at]), { info: language }));
    const caption = name ? `<figcaption>${escapeHtml(name)}</figcaption>` : "";
    const link = example ? `<a class="try" href="${base}#example=${example}" target="_self">Open in the playground</a>` : "";
    return `<figure>${caption}${fence(plain, at, ...rest)}${link}</figure>`;
  };
}

/** Corrects two things in running text. */
function spans(markdown) {
  const { code_inline: code, link_open: link } = markdown.renderer.rules;
  // Vue would evaluate `{{ … }}`.
  markdown.renderer.rules.code_inline = (...all) => code(...all).replace("<code", "<code v-pre");
  // Without a target, VitePress would look for the playground among its own pages.
  markdown.renderer.rules.link_open = (tokens, at, ...rest) =>
    tokens[at].attrGet("href") === "playground" ? `<a href="${base}" target="_self">` : link(tokens, at, ...rest);
}

export default {
  title: "evc",
  description: "The manual of evc, a compiler and model checker for distributed protocols",
  base: `${base}manual/`,
  head: [["link", { rel: "icon", href: `${base}manual/icon.svg` }]],
  markdown: {
    html: false,
    linkify: false,
    attrs: { disable: true },
    languages: [{ ...grammar, name: "evml" }],
    // The same anchors as in a repository's viewer.
    anchor: { slugify: (heading) => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-") },
    config: (markdown) => markdown.use(blocks).use(spans),
  },
  vite: { logLevel: "warn", build: { chunkSizeWarningLimit: 4000 } },
  themeConfig: {
    logo: "/icon.svg",
    nav: [{ text: "Playground", link: "/../", target: "_self" }, ...(repository ? [{ text: "Source", link: repository }] : [])],
    sidebar,
    outline: [2, 3],
    search: { provider: "local", options: { detailedView: true } },
  },
};
