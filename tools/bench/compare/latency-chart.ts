// Draws latency against rate as SVG, with logarithmic axes and one panel for each value of linger.ms.
import { median } from '../../conformance/harness/process.ts';
import { kafka, milena } from './tables.ts';
import type { ByPeer } from './workloads.ts';

export type Percentile = 'p50' | 'p99';

interface Panel {
  lingerMs: number;
  points: ({ rate: number } & Record<Percentile, ByPeer>)[];
}

const size = { panel: 380, left: 64, right: 14, inset: 20, top: 62, bottom: 290, height: 340 };
const series = [
  { peer: kafka, percentile: 'p99', classes: 'kafka p99' },
  { peer: kafka, percentile: 'p50', classes: 'kafka p50' },
  { peer: milena, percentile: 'p99', classes: 'milena p99' },
  { peer: milena, percentile: 'p50', classes: 'milena p50' },
] as const;
const style = `
text { font: 12px system-ui, sans-serif; fill: #57606a } .title { font-weight: 600 }
path { fill: none; stroke-width: 2 } .grid { stroke: #8b949e; stroke-width: 1; opacity: 0.3 } .p50 { stroke-dasharray: 4 4 }
path.kafka { stroke: #d9730d } circle.kafka { fill: #d9730d } path.milena { stroke: #2f81f7 } circle.milena { fill: #2f81f7 }
@media (prefers-color-scheme: dark) { text { fill: #9da7b3 } }
`;

/** Maps the values from `low` to `high` logarithmically to the pixels from `from` to `to`. */
const logScale =
  ([low, high]: [number, number], [from, to]: [number, number]) =>
  (value: number) =>
    Number((from + ((to - from) * Math.log(value / low)) / Math.log(high / low)).toFixed(1));

/** The values 0.1, 0.3, 1, 3, 10 and so on that enclose `values`. */
function ticksAround(values: number[]) {
  const all = [0.01, 0.1, 1, 10, 100, 1_000, 10_000].flatMap((power) => [power, Number((3 * power).toPrecision(1))]);
  const first = all.findLastIndex((tick) => tick < Math.min(...values));
  const last = all.findIndex((tick) => tick > Math.max(...values));
  return all.slice(first, last + 1);
}

function drawPanel({ lingerMs, points }: Panel, ticks: number[]) {
  const left = size.left;
  const right = size.panel - size.right;
  const x = logScale([points[0]!.rate, points.at(-1)!.rate], [left + size.inset, right - size.inset]);
  const y = logScale([ticks[0]!, ticks.at(-1)!], [size.bottom, size.top]);
  const centered = (atX: number, atY: number, text: string, attributes = '') =>
    `<text x="${atX}" y="${atY}" text-anchor="middle"${attributes}>${text}</text>`;
  const lines = series.map(({ peer, percentile, classes }) => {
    const dots = points
      .filter((point) => peer in point[percentile])
      .map((point) => [x(point.rate), y(median(point[percentile][peer]!))]);
    const circles = dots.map(([atX, atY]) => `<circle class="${classes}" cx="${atX}" cy="${atY}" r="3"/>`);
    return dots.length === 0 ? '' : `<path class="${classes}" d="M${dots.join('L')}"/>${circles.join('')}`;
  });
  return [
    centered((left + right) / 2, size.top - 12, `linger.ms=${lingerMs}`, ' class="title"'),
    ...ticks.map((tick) => `<path class="grid" d="M${left} ${y(tick)}H${right}"/>`),
    ...ticks.map((tick) => `<text x="${left - 6}" y="${y(tick) + 4}" text-anchor="end">${tick} ms</text>`),
    ...points.map(({ rate }) => centered(x(rate), size.bottom + 18, rate.toLocaleString('en'))),
    centered((left + right) / 2, size.bottom + 38, 'records per second'),
    ...lines,
  ].join('\n');
}

/**
 * `panels` is a list of `{ lingerMs, points: [{ rate, p50, p99 }] }` with ascending rates. `p50` and `p99` hold the
 * rounds' milliseconds by cluster name. A cluster that is missing from a point gets no dot there.
 */
export function latencyChart(panels: Panel[]) {
  const points = panels.flatMap((panel) => panel.points);
  const ticks = ticksAround(
    points.flatMap(({ p50, p99 }) => [...Object.values(p50), ...Object.values(p99)].map(median)),
  );
  const legend = series.map(({ peer, percentile, classes }, index) => {
    const x = size.left + 170 * index;
    return `<path class="${classes}" d="M${x} 16h28"/><text x="${x + 34}" y="20">${peer}, ${percentile}</text>`;
  });
  const drawn = panels.map(
    (panel, index) => `<g transform="translate(${index * size.panel})">\n${drawPanel(panel, ticks)}\n</g>`,
  );
  const width = panels.length * size.panel;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${size.height}" width="${width}" height="${size.height}"><style>${style}</style>
${[...legend, ...drawn].join('\n')}
</svg>
`;
}
