// The text that `npm run bench -- cpu` prints for a workload.
import { median } from '../../conformance/harness/process.ts';
import { kafka, milena } from '../compare/tables.ts';
import type { Results } from './measure.ts';
import { pairedRatios } from './regression.ts';
import type { Workload } from './workloads.ts';

const number = (value: number) => value.toFixed(Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2);

/** The median and the range. */
export const spread = (values: number[]) =>
  `${number(median(values))} (${number(Math.min(...values))} to ${number(Math.max(...values))})`;

const COLUMNS: Record<string, string> = {
  main: 'main thread',
  pool: 'thread pool',
  compiler: 'JIT, V8 GC',
  other: 'other',
  rate: 'MB/s/broker',
  instructions: 'instr./byte',
};

/** Returns the median latency of each side, and by how much the working tree's exceeds it in paired rounds. */
function latencyLines(latencies: Record<string, number[]> = {}) {
  const microseconds = (values: number[]) => spread(values.map((ms) => 1000 * ms));
  return Object.entries(latencies).map(([side, values]) => {
    const excess = values.map((ms, round) => latencies[milena]![round]! - ms);
    const difference = side === milena ? '' : `, ${milena} - ${side}: ${microseconds(excess)}`;
    return `  median latency in µs, ${side}: ${microseconds(values)}${difference}`;
  });
}

/** Returns a table with a line for each side, followed by the ratios of paired rounds. */
export function reportLines({ name, title, relativeTo }: Workload, results: Results) {
  const figures = results[name]!;
  const sides = Object.keys(figures.total!);
  const columns = Object.keys(COLUMNS).filter((key) => key in figures);
  const line = (first: string, total: string, cells: string[]) =>
    `  ${first.padEnd(14)}${total.padEnd(22)}${cells.map((cell) => cell.padStart(13)).join('')}`;
  const ratios = (label: string, valuesOf: (key: string) => [number[], number[]]) => {
    const compared = Object.entries({ total: 'total', main: COLUMNS.main, instructions: 'instructions' })
      .filter(([key]) => key in figures && valuesOf(key)[1].every((value) => value > 0))
      .map(([key, heading]) => `${heading} ${spread(pairedRatios(valuesOf(key)[0], valuesOf(key)[1]))}`);
    return `  ${label}: ${compared.join(', ')}`;
  };
  return [
    `${name}: ${title}`,
    line(
      'CPU s/GB',
      'total',
      columns.map((key) => COLUMNS[key]!),
    ),
    ...sides.map((side) =>
      line(
        side,
        spread(figures.total![side]!),
        columns.map((key) => number(median(figures[key]![side]!))),
      ),
    ),
    ...sides
      .filter((side) => side !== milena)
      .map((side) => ratios(`${milena} / ${side}`, (key) => [figures[key]![milena]!, figures[key]![side]!])),
    // Kafka has no main thread.
    ...(sides.includes(kafka)
      ? [
          `  ${milena}'s main thread / all of ${kafka}: ${spread(pairedRatios(figures.main![milena]!, figures.total![kafka]!))}`,
        ]
      : []),
    ...latencyLines(figures.latency),
    ...(relativeTo === undefined
      ? []
      : sides.map((side) =>
          ratios(`${side}, ${name} / ${relativeTo}`, (key) => [
            figures[key]![side]!,
            results[relativeTo]![key]![side]!,
          ]),
        )),
  ];
}
