// Finds states by their text, and shows the arrows of a chosen one.

const find = document.getElementById("find");
const status = document.getElementById("status");
const texts = [...document.querySelectorAll("pre[id]")];
const arrows = [...document.querySelectorAll("[data-from]")];
const box = (text) => document.getElementById(text.id.replace("t", "s"));
let chosen;

function search() {
  const words = find.value.toLowerCase().split(/\s+/).filter((word) => word);
  let count = 0;
  for (const text of texts) {
    const content = text.textContent.toLowerCase();
    const isFound = words.every((word) => content.includes(word));
    count += isFound;
    text.hidden = !isFound;
    box(text)?.classList.toggle("found", isFound && words.length > 0);
  }
  status.value = `${count} of ${texts.length} states`;
}

function choose(text) {
  for (const old of document.querySelectorAll(".chosen")) old.classList.remove("chosen");
  chosen = text === chosen ? undefined : text;
  const state = chosen?.id.slice(1);
  for (const arrow of arrows) {
    const { from, to } = arrow.dataset;
    arrow.classList.toggle("away", chosen !== undefined && from !== state && to !== state);
  }
  if (!chosen) return;
  chosen.classList.add("chosen");
  box(chosen)?.classList.add("chosen");
}

find.addEventListener("input", search);
for (const text of texts) {
  text.addEventListener("click", () => {
    choose(text);
    box(text)?.scrollIntoView({ block: "nearest", inline: "nearest" });
  });
  box(text)?.addEventListener("click", () => {
    choose(text);
    text.scrollIntoView({ block: "center" });
  });
}
search();
