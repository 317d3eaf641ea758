"use strict";
// A run is the list of choices that make it. The page keeps one and how much of it is made, writes
// both into its address, and asks evc what they lead to.

const data = JSON.parse(document.getElementById("data").textContent);
const byId = (id) => document.getElementById(id);
/** How high the title of a chart is, in pixels. */
const TITLE = 38;
/** By how much a chart is made smaller at most to fit. */
const SMALLEST = 0.7;
const run = { choices: [], at: 0 };
/** The steps of the whole run, as far as they have been seen. */
let steps = [];
/** What can be chosen with a digit. */
let keys = [];

function html(tag, content, className) {
  const node = document.createElement(tag);
  if (className) node.className = className;
  node.append(...[content].flat().filter((part) => part !== undefined && part !== ""));
  return node;
}

/** The header of a message without the name of the specification, which begins all internal ones. */
const nameOf = (header) => (header.startsWith(`${data.spec} `) ? header.slice(data.spec.length + 1) : header);
const message = ({ header, value }) => [html("span", nameOf(header), "h"), value && value !== "()" ? ` ${value}` : ""];
const plural = (count, word) => `${count} ${word}${count === 1 ? "" : "s"}`;

/** What a step is, in a line. */
function line(step) {
  if (step.kind === "boot") return [`${step.node}: `, html("span", "boot", "h")];
  if (step.kind === "crash") return [`${step.node}: `, html("span", "crashes and restarts", "h")];
  if (step.kind === "lose") return [...message(step), ` to ${step.node} is lost`];
  if (step.kind === "lie") return [`${step.node}: `, ...message(step), ` (sent by Byzantine ${step.by})`];
  return [`${step.node}: `, ...message(step), step.kind === "duplicate" ? " (duplicate)" : ""];
}

/** What comes of a step, in words. */
function effects(does) {
  if (!does) return [];
  if (does.fault) return [html("span", `fault at ${does.fault}`, "fault")];
  const words = does.sends.map((send) => `sends ${nameOf(send.header)} ${send.value === "()" ? "" : `${send.value} `}to ${send.to}`);
  if (does.changes.length > 0) words.push(`changes ${does.changes.join(", ")}`);
  if (does.halts) words.push("halts");
  return [words.length === 0 ? "changes nothing" : words.join(" · ")];
}

/** Whether the run so far is a part of the counterexample, and its next choice. */
function leading() {
  const known = data.counterexample;
  const follows = run.choices.slice(0, run.at).every((choice, at) => choice === known[at]);
  return follows ? known[run.at] : undefined;
}

function choice(next, label) {
  const does = effects(next.does);
  const isIdle = next.does && !next.does.fault && does[0] === "changes nothing";
  const button = html("button", [], `choice${isIdle ? " idle" : ""}${next.number === leading() ? " leads" : ""}`);
  button.type = "button";
  button.dataset.choice = next.number;
  const what = html("span", label, "what");
  if (keys.length < 9) {
    keys.push(next.number);
    what.prepend(html("kbd", String(keys.length)));
  }
  button.append(what, ...(does.length > 0 ? [html("small", does)] : []));
  button.addEventListener("click", () => choose(next.number));
  return button;
}

function choices(state) {
  keys = [];
  const parts = [];
  const isUsual = (next) => ["deliver", "boot", "act"].includes(next.kind);
  for (const { name } of state.nodes) {
    const usual = state.next.filter((next) => next.node === name && isUsual(next));
    const own = usual.filter((next) => next.kind !== "act");
    const acts = usual.filter((next) => next.kind === "act");
    if (acts.length > 0) parts.push(html("h3", `${name} takes an action`));
    for (const next of acts) parts.push(choice(next, html("span", message(next))));
    const waiting = state.waiting.filter((flight) => flight.node === name);
    if (own.length + waiting.length === 0) continue;
    parts.push(html("h3", `${name} receives`));
    for (const next of own) {
      parts.push(choice(next, html("span", next.kind === "boot" ? html("span", "boot", "h") : message(next))));
    }
    for (const flight of waiting) {
      const button = html("button", [html("span", html("span", message(flight)), "what"), html("small", `waits ${flight.waits}`)], "choice");
      button.disabled = true;
      parts.push(button);
    }
  }
  if (parts.length === 0) parts.push(html("p", "Nothing: no message is in flight to a running node, and none offers an action.", "empty"));
  const faults = state.next.filter((next) => !isUsual(next));
  if (faults.length > 0) {
    const left = [["duplicates", "duplicate message"], ["crashes", "crash"], ["losses", "lost message"]].map(([key, word]) => {
      const [used, most] = state.budget[key];
      return most > 0 ? `${plural(most - used, word).replace("crashs", "crashes")} left` : "";
    }).filter((part) => part);
    const words = { duplicate: "duplicate", crash: "crash", lose: "lose", offer: "determine the actions of" };
    const label = (next) => html("span", [next.kind === "lie" ? `${next.by} lies: ` : `${words[next.kind]} `, ...(next.header ? [...message(next), ` to ${next.node}`] : [next.node])]);
    const list = html("details", [html("summary", `Faults: ${left.join(", ")}`), ...faults.map((next) => choice(next, label(next)))]);
    list.open = faults.some((next) => next.number === leading()) || byId("choices").querySelector("details")?.open === true;
    parts.push(list);
  }
  byId("choices").replaceChildren(...parts);
}

/** A value in which the words are marked that it did not have before. */
function marked(value, before) {
  const parts = (text) => text.split(/([\s(),;{}[\]]+)/);
  const [now, earlier] = [parts(value), parts(before)];
  if (now.length === earlier.length) {
    return now.map((part, at) => (part === earlier[at] ? part : html("mark", part)));
  }
  // Something came or went: all between what is the same at both ends.
  const most = Math.min(now.length, earlier.length);
  let [head, tail] = [0, 0];
  while (head < most && now[head] === earlier[head]) head += 1;
  while (tail < most - head && now.at(-1 - tail) === earlier.at(-1 - tail)) tail += 1;
  const between = now.slice(head, now.length - tail).join("");
  return [now.slice(0, head).join(""), between && html("mark", between), now.slice(now.length - tail).join("")];
}

function nodes(state) {
  const last = state.run.at(-1)?.node;
  byId("nodes").replaceChildren(...state.nodes.map((node) => {
    const standing = node.boots ? "not booted" : node.halted ? "halted" : "";
    const variables = node.state.flatMap(({ name, value, changed, before }) => {
      const earlier = changed && before !== null ? html("small", `was ${before}`) : "";
      return [html("dt", name), html("dd", [...marked(value, changed ? before ?? "" : value), earlier], changed ? "changed" : "")];
    });
    const title = html("h3", [node.name, html("small", standing)]);
    const body = variables.length > 0 ? html("dl", variables) : html("p", "no state", "empty");
    return html("div", [title, body], `node${node.name === last ? " last" : ""}${node.halted ? " halted" : ""}`);
  }));
}

/** The claims whose statements are shown. */
const opened = new Set();

function claims(state) {
  const signs = { held: "✓", violated: "✗", vacuous: "○" };
  byId("claims").replaceChildren(...state.claims.map((claim) => {
    const kind = claim.standing in signs ? claim.standing : "unknown";
    const here = { held: "held so far", vacuous: "applies to no event of this run yet", violated: "violated in this run" }[claim.standing] ?? claim.words;
    const everywhere = `in all runs: ${claim.everywhere}`;
    const parts = [html("span", signs[claim.standing] ?? "?", "sign"), html("b", claim.name), ` ${claim.kind}`];
    parts.push(html("small", kind === "violated" ? here : `${here}; ${everywhere}`));
    if (kind === "violated") {
      const seen = claim.events.map((event) => `${event.name} = ${event.value} in event ${event.event} at ${event.at}`);
      parts.push(html("small", `${seen.join(", ")}; the property states that`));
    }
    const item = html("details", [html("summary", parts), html("code", claim.statement)]);
    item.open = kind === "violated" || opened.has(claim.name);
    if (kind !== "violated") item.addEventListener("toggle", () => (item.open ? opened.add(claim.name) : opened.delete(claim.name)));
    return html("li", item, kind);
  }));
  if (state.claims.length === 0) byId("claims").replaceChildren(html("li", "The specification has no properties.", "unknown"));
}

function walked(state) {
  steps = [...state.run, ...steps.slice(state.run.length, run.choices.length)];
  let event = -1;
  const item = (step, at) => {
    const isEvent = step.kind !== "crash" && step.kind !== "lose";
    if (isEvent) event += 1;
    const button = html("button", [html("span", isEvent ? String(event) : "·", "no"), ...line(step)]);
    button.type = "button";
    button.addEventListener("click", () => visit(run.choices, at + 1));
    const own = html("li", button, at >= run.at ? "later" : "");
    if (at === run.at - 1) own.setAttribute("aria-current", "step");
    return own;
  };
  byId("steps").replaceChildren(...steps.map(item));
  if (steps.length === 0) byId("steps").replaceChildren(html("li", "Nothing has happened yet.", "empty"));
}

function picture(state) {
  const place = byId("picture");
  const root = place.shadowRoot ?? place.attachShadow({ mode: "open" });
  // The chart has styles of its own, and is written by evc, which escapes what is in it.
  root.innerHTML = state.chart;
  const chart = root.querySelector("svg");
  // The page has said already what its title says.
  const { width, height } = chart.viewBox.baseVal;
  chart.setAttribute("viewBox", `0 ${TITLE} ${width} ${height - TITLE}`);
  chart.removeAttribute("height");
  // A little smaller is better than half of it.
  chart.setAttribute("style", `display:block;width:100%;max-width:${width}px;min-width:${Math.round(width * SMALLEST)}px`);
  root.querySelector(".title").remove();
  place.scrollTop = place.scrollHeight;
}

function show(state) {
  const hadFocus = document.activeElement?.closest("#choices") !== null && document.activeElement !== document.body;
  choices(state);
  nodes(state);
  claims(state);
  walked(state);
  picture(state);
  const count = run.choices.length;
  byId("place").textContent = run.at === count ? `step ${run.at}` : `step ${run.at} of ${count}`;
  byId("undo").disabled = byId("start").disabled = run.at === 0;
  byId("redo").disabled = run.at === count;
  const made = run.choices.slice(0, run.at).join(".");
  byId("chart").href = `/chart?run=${made}`;
  byId("trace").href = `/trace?run=${made}`;
  byId("steps").querySelector("[aria-current]")?.scrollIntoView({ block: "nearest" });
  if (hadFocus) byId("choices").querySelector("button:not(:disabled)")?.focus();
  document.body.dataset.at = made;
}

let asked = 0;
/** Goes to a run and a place in it. */
async function visit(choices, at) {
  const number = (asked += 1);
  const trouble = byId("trouble");
  try {
    const answer = await fetch(`/state?run=${choices.slice(0, at).join(".")}`);
    if (!answer.ok) throw new Error(await answer.text());
    const state = await answer.json();
    if (number !== asked) return;
    if (choices !== run.choices) steps = steps.slice(0, at);
    Object.assign(run, { choices, at });
    trouble.hidden = true;
    remember();
    show(state);
  } catch (error) {
    if (number !== asked) return;
    trouble.textContent = error instanceof TypeError ? "evc does not answer: it has ended; start it again." : `This run cannot be shown: ${error.message}`;
    trouble.hidden = false;
    // An address may be that of another specification.
    if (document.body.dataset.at === undefined && at > 0) {
      await visit([], 0);
      trouble.hidden = false;
    }
  }
}

function remember() {
  const words = run.choices.length === 0 ? "" : `run=${run.choices.join(".")}&at=${run.at}`;
  window.history.replaceState(null, "", `#${words}`);
}

/** Makes a choice. If it is the one that was taken back, what followed it stays. */
function choose(number) {
  if (run.choices[run.at] === number) return visit(run.choices, run.at + 1);
  return visit([...run.choices.slice(0, run.at), number], run.at + 1);
}

const undo = () => run.at > 0 && visit(run.choices, run.at - 1);
const redo = () => run.at < run.choices.length && visit(run.choices, run.at + 1);
const restart = () => visit(run.choices, 0);

/** Goes to the end of the counterexample; all its steps can be taken back. */
async function wrong() {
  const known = data.counterexample;
  if (known.length === 0) return;
  await visit(known, known.length);
}

function recall() {
  const words = new URLSearchParams(location.hash.slice(1));
  const choices = (words.get("run") ?? "").split(".").filter((word) => /^\d+$/.test(word)).map(Number);
  const at = Number(words.get("at") ?? choices.length);
  return visit(choices, Math.min(choices.length, Number.isInteger(at) && at >= 0 ? at : 0));
}

byId("spec").textContent = data.spec;
document.title = `${data.spec}: evc explorer`;
byId("verdict").textContent = byId("verdict").title = data.verdict;
byId("verdict").classList.toggle("violated", data.verdict.startsWith("violated"));
byId("wrong").hidden = data.counterexample.length === 0;
byId("start").addEventListener("click", restart);
byId("undo").addEventListener("click", undo);
byId("redo").addEventListener("click", redo);
byId("wrong").addEventListener("click", wrong);
document.addEventListener("keydown", (key) => {
  if (key.ctrlKey || key.metaKey || key.altKey) return;
  const chosen = /^[1-9]$/.test(key.key) ? keys[Number(key.key) - 1] : undefined;
  const deed = { u: undo, r: redo, c: wrong, Home: restart }[key.key];
  if (chosen !== undefined) choose(chosen);
  else if (deed) deed();
  else return;
  key.preventDefault();
});
addEventListener("hashchange", recall);
recall();
