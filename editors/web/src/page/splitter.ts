// The line at the left edge of the results, with which the user makes them wider or narrower.

/** The least and the greatest width of the results, in percent of the window. */
const WIDTH_MIN = 25;
const WIDTH_MAX = 80;

/** The change of that width for an arrow key. */
const STEPS: Record<string, number> = { ArrowLeft: 5, ArrowRight: -5 };

export function splitter(line: HTMLElement, results: HTMLElement): void {
  const resize = (percent: number): void => {
    const width = Math.min(WIDTH_MAX, Math.max(WIDTH_MIN, percent));
    document.body.style.setProperty("--results", `${width}%`);
    line.ariaValueNow = width.toFixed(0);
  };
  line.addEventListener("pointerdown", (event) => {
    // Otherwise the browser would select text.
    event.preventDefault();
    line.setPointerCapture(event.pointerId);
  });
  line.addEventListener("pointermove", ({ pointerId, clientX }) => {
    if (line.hasPointerCapture(pointerId)) resize(100 * (1 - clientX / innerWidth));
  });
  line.addEventListener("keydown", ({ key }) => {
    const step = STEPS[key];
    if (step !== undefined) resize((100 * results.offsetWidth) / innerWidth + step);
  });
}
