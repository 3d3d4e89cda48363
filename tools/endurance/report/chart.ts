// A line chart over the time of the run, as SVG, with the periods of the timeline behind it.
import type { Period } from '../run-step.ts';

const WIDTH = 1100;
const HEIGHT = 130;
const MARGIN = { left: 56, right: 12, top: 18, bottom: 22 };
const COLOURS = ['#1d5fa8', '#b4451f', '#2e7d4f', '#7a4fa3'];

export const escape = (text: string | number) =>
  `${text}`.replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** Minutes and seconds, such as `12:05`. */
export const clock = (ms: number) => `${Math.floor(ms / 60_000)}:${`${Math.floor(ms / 1000) % 60}`.padStart(2, '0')}`;

/** The smallest of 1, 2 and 5 times a power of ten that is at least `value`. */
function roundUp(value: number) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 5].find((factor) => factor * power >= value) ?? 10);
}

function periodShapes({ type, title, from, healedAt, until }: Period, number: number, x: (at: number) => number) {
  const band = (kind: string, left: number, right: number) =>
    `<rect class="${kind}" x="${x(left)}" width="${x(right) - x(left)}" y="${MARGIN.top}" height="${HEIGHT - MARGIN.top - MARGIN.bottom}"><title>${escape(title)}</title></rect>`;
  if (type !== 'fault') return band(type, from, until);
  const label = `<text x="${x(from)}" y="${MARGIN.top - 5}">${number}</text>`;
  return band('fault', from, healedAt ?? until) + band('recovery', healedAt ?? until, until) + label;
}

export function chart({
  title,
  series,
  isLogarithmic = false,
  time: { from, until, timeline, marks },
}: {
  title: string;
  /** By name; the values are evenly spaced from `from` to `until`. */
  series: Record<string, number[]>;
  isLogarithmic?: boolean;
  /** `marks` are the times of findings. */
  time: { from: number; until: number; timeline: Period[]; marks: number[] };
}) {
  const highest = Math.max(1, ...Object.values(series).flat());
  const top = isLogarithmic ? 10 ** Math.ceil(Math.log10(highest + 1)) : roundUp(highest);
  const share = (value: number) => (isLogarithmic ? Math.log10(Math.max(1, value)) / Math.log10(top) : value / top);
  const x = (at: number) =>
    Math.round(MARGIN.left + ((at - from) / (until - from)) * (WIDTH - MARGIN.left - MARGIN.right));
  const y = (value: number) =>
    Math.round(HEIGHT - MARGIN.bottom - share(value) * (HEIGHT - MARGIN.top - MARGIN.bottom));
  const yTicks = isLogarithmic
    ? Array.from({ length: Math.round(Math.log10(top)) + 1 }, (_, power) => 10 ** power)
    : [0, top / 2, top];
  const tickMs = 60_000 * roundUp(Math.max(1, (until - from) / 60_000 / 15));
  const xTicks = Array.from({ length: Math.floor((until - from) / tickMs) + 1 }, (_, index) => index * tickMs);
  const lines = Object.values(series).map((values, index) => {
    const points = values.map((value, at) => `${x(from + ((at + 0.5) / values.length) * (until - from))},${y(value)}`);
    return `<polyline stroke="${COLOURS[index]}" points="${points.join(' ')}"/>`;
  });
  const legend = Object.keys(series).map((name, index) => `<span style="color:${COLOURS[index]}">${name}</span>`);
  return `<h3>${title} ${legend.join(' ')}</h3>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}">
${timeline.map((period, index) => periodShapes(period, index + 1, x)).join('')}
${yTicks.map((value) => `<path class="grid" d="M${x(from)} ${y(value)}H${x(until)}"/><text text-anchor="end" x="${MARGIN.left - 6}" y="${y(value) + 4}">${value.toLocaleString('en')}</text>`).join('')}
${xTicks.map((ms) => `<text text-anchor="middle" x="${x(from + ms)}" y="${HEIGHT - 6}">${clock(ms)}</text>`).join('')}
${lines.join('')}
${marks.map((at) => `<path class="mark" d="M${x(at)} ${MARGIN.top}V${HEIGHT - MARGIN.bottom}"/>`).join('')}
</svg>`;
}
