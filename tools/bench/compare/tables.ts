// Markdown tables of benchmark figures.
import { median } from '../../conformance/harness/process.ts';
import type { ByPeer, Figures } from './workloads.ts';

export const kafka = 'Apache Kafka';
export const milena = 'Milena';
/** Medians that differ by less than this count as equal. */
export const equalWithinPercent = 10;
/** A system that wins all of this many rounds is ahead even if the ranges overlap: chance does that once in 256 runs. */
export const decisiveRounds = 9;

export const shown = (value: number) =>
  value >= 100 ? Math.round(value).toLocaleString('en') : `${Number(value.toPrecision(2))}`;

/** The median of the rounds, and their range. */
export function cell(values: number[] | undefined) {
  if (values === undefined) return '';
  const range = values.length > 1 ? ` (${shown(Math.min(...values))} to ${shown(Math.max(...values))})` : '';
  return `${shown(median(values))}${range}`;
}

/**
 * Compares one row of figures. Returns undefined unless the row has both sides. `ahead` is undefined if the medians are
 * close or the rounds do not separate the sides; otherwise `factor` is the ratio of the medians, and above 1.
 */
export function verdict(name: string, byPeer: ByPeer) {
  if (byPeer[kafka] === undefined || byPeer[milena] === undefined) return undefined;
  const [low, high] = median(byPeer[kafka]) > median(byPeer[milena]) ? [milena, kafka] : [kafka, milena];
  const factor = median(byPeer[high]!) / median(byPeer[low]!);
  const areRangesApart = Math.max(...byPeer[low]!) < Math.min(...byPeer[high]!);
  const isLowInEveryRound =
    byPeer[low]!.length >= decisiveRounds && byPeer[low]!.every((value, round) => value < byPeer[high]![round]!);
  const isClear = factor >= 1 + equalWithinPercent / 100 && (areRangesApart || isLowInEveryRound);
  const better = /(MB|1)\/s$/.test(name) ? high : low;
  return { ahead: isClear ? better : undefined, factor };
}

export function verdictCell(name: string, byPeer: ByPeer) {
  const result = verdict(name, byPeer);
  if (result === undefined) return '';
  if (result.ahead === undefined) return 'no clear difference';
  const side = result.ahead === kafka ? 'Kafka' : milena;
  return Number.isFinite(result.factor) ? `${side}, ${shown(result.factor)}x` : side;
}

export const table = (header: string[], rows: (string | number)[][]) =>
  [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

/** A row for each figure and a column for each cluster, with the verdict where both sides were measured. */
export function figuresTable(figures: Figures) {
  const peers = [...new Set(Object.values(figures).flatMap((byPeer) => Object.keys(byPeer)))];
  const compares = peers.includes(kafka) && peers.includes(milena);
  return table(
    ['measurement', ...peers, ...(compares ? ['ahead'] : [])],
    Object.entries(figures).map(([name, byPeer]) => [
      name,
      ...peers.map((peer) => cell(byPeer[peer])),
      ...(compares ? [verdictCell(name, byPeer)] : []),
    ]),
  );
}
