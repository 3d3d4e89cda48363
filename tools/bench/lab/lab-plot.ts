import { scaleLinear, scaleLog } from 'd3-scale';
import type { Experiment, LabMode } from './lab-options.ts';
import type { Measurement } from './measurement.ts';
import { plotPanels, type PlotLine, type PlotPanel } from './plot-data.ts';

const PANEL = { width: 320, height: 330, left: 46, right: 18, top: 96, bottom: 46 };
const TICKS = 5;

const TITLES: Readonly<Record<Experiment, string>> = {
  'topic-created': 'A topic with 1,000 partitions',
  'controlled-shutdown': 'Controlled shutdown of a broker',
  'controller-dies': 'The controller is killed',
};
const NAMES: Readonly<Record<LabMode, string>> = { zookeeper: 'ZooKeeper', kraft: 'KRaft' };

/** Line colors that are visible on both white and black. The text color follows the viewer's theme. */
const STYLE = `
text { font: 12px system-ui, sans-serif; fill: #57606a }
.title { font-size: 14px; font-weight: 600; fill: #1f2328 }
.grid { stroke: #8b949e; stroke-opacity: .3 }
.line { fill: none; stroke-width: 2.5 }
.controller { stroke-width: 1.5; stroke-dasharray: 3 4 }
.zookeeper { stroke: #d9730d } circle.zookeeper { fill: #d9730d }
.kraft { stroke: #2f81f7 } circle.kraft { fill: #2f81f7 }
@media (prefers-color-scheme: dark) { text { fill: #9da7b3 } .title { fill: #e6edf3 } }
`;

/** Renders the results as an SVG chart: seconds until all partitions have leaders, by number of partitions. */
export function labPlot(rows: readonly Measurement[]): string {
  const panels = plotPanels(rows);
  const width = Math.max(1, panels.length) * PANEL.width;
  const height = PANEL.height;
  const body = [
    legend(rows),
    ...panels.map((panel, index) => `<g transform="translate(${index * PANEL.width})">${panelSvg(panel)}</g>`),
  ];
  const root = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">`;
  return `${root}<style>${STYLE}</style>\n${body.join('\n')}\n</svg>\n`;
}

function legend(rows: readonly Measurement[]): string {
  const modes = [...new Set(rows.map(({ mode }) => mode))];
  const entries = [
    ...modes.map((mode) => ({ name: NAMES[mode], style: mode as string })),
    ...(rows.some(({ controllerMs }) => controllerMs !== undefined)
      ? modes.map((mode) => ({ name: `${NAMES[mode]}: new controller`, style: `controller ${mode}` }))
      : []),
  ];
  let x = PANEL.left;
  return entries
    .map(({ name, style }) => {
      const at = x;
      x += 50 + name.length * 7;
      return `<path class="line ${style}" d="M${at} 16h24"/><text x="${at + 30}" y="20">${name}</text>`;
    })
    .join('');
}

function panelSvg({ experiment, lines }: PlotPanel): string {
  const points = lines.flatMap((line) => line.points);
  const sizes = [...new Set(points.map(({ partitions }) => partitions))].sort((left, right) => left - right);
  const smallest = sizes[0] ?? 1;
  const largest = sizes.at(-1) ?? 1;
  const x = scaleLog([smallest, largest], [PANEL.left + 10, PANEL.width - PANEL.right - 10]);
  const y = scaleLinear(
    [0, Math.max(...points.map(({ seconds }) => seconds))],
    [PANEL.height - PANEL.bottom, PANEL.top],
  ).nice(TICKS);
  const format = y.tickFormat(TICKS);
  const grid = y.ticks(TICKS).map((tick) => {
    const at = y(tick).toFixed(1);
    const line = `<path class="grid" d="M${PANEL.left} ${at}H${PANEL.width - PANEL.right}"/>`;
    return `${line}<text x="${PANEL.left - 6}" y="${at}" dy="4" text-anchor="end">${format(tick)}</text>`;
  });
  const below = PANEL.height - PANEL.bottom + 18;
  const labels = sizes.map(
    (size) => `<text x="${x(size).toFixed(1)}" y="${below}" text-anchor="middle">${size.toLocaleString('en')}</text>`,
  );
  return [
    `<text class="title" x="${PANEL.left}" y="${PANEL.top - 40}">${TITLES[experiment]}</text>`,
    `<text x="${PANEL.left}" y="${PANEL.top - 22}">seconds until all partitions have leaders</text>`,
    ...grid,
    ...labels,
    `<text x="${PANEL.width / 2}" y="${below + 18}" text-anchor="middle">partitions in the cluster</text>`,
    ...lines.map((line) => lineSvg(line, x, y)),
  ].join('\n');
}

type Scale = (value: number) => number;

function lineSvg({ mode, until, points }: PlotLine, x: Scale, y: Scale): string {
  const places = points.map(({ partitions, seconds }) => [x(partitions).toFixed(1), y(seconds).toFixed(1)] as const);
  const path = `<path class="line ${until} ${mode}" d="M${places.map((place) => place.join(' ')).join('L')}"/>`;
  if (until === 'controller') return path;
  return path + places.map(([left, top]) => `<circle class="${mode}" cx="${left}" cy="${top}" r="3.5"/>`).join('');
}
