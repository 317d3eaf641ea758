// The chart in a frame: the page around it steps through the events, and learns which is looked at.

/** Whether the page around the chart has asked for a step. No other page learns anything. */
let isFramed = false;

addEventListener("message", ({ source, data }) => {
  if (source !== parent || ![-1, 1].includes(data?.step)) return;
  isFramed = true;
  const all = stops();
  const here = now.row ?? -1;
  const next = data.step > 0 ? all.find((one) => one > here) : all.findLast((one) => one < here);
  visit(next ?? now.row);
});

/** The rows that are shown, and in which a message arrives. */
function stops() {
  return layout.shown.filter((number) => isMessage(rows[number]) && rows[number].event !== undefined);
}

function tellParent() {
  if (!isFramed) return;
  const row = rows[now.row];
  const isEvent = row !== undefined && isMessage(row) && row.event !== undefined;
  parent.postMessage(isEvent ? { event: row.event, header: nameOf(row), node: lanes[row.to].name } : {}, "*");
}
