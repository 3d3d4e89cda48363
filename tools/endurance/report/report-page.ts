// The result of a run as one HTML page that needs no other file.
import type { Finding } from '../checks/finding.ts';
import { ACKS_1_TOPIC } from '../clients/workload.ts';
import type { History, Entry } from '../history.ts';
import type { Period } from '../run-step.ts';
import { chart, clock, escape } from './chart.ts';

/** A chart has at most this many points, and none for less than two seconds. */
const POINTS_MAX = 500;
const ROWS_MAX = 12;

const STYLE = `
body { font: 15px/1.45 system-ui, sans-serif; color: #1c2126; max-width: 1100px; margin: 2em auto; padding: 0 1em }
h3 { font-size: 15px; margin: 1em 0 0 } h3 span { font-weight: 400; margin-left: 1em }
code { background: #f0f2f4; padding: .15em .4em } li, td { overflow-wrap: anywhere }
table { border-collapse: collapse } th, td { text-align: left; padding: .2em 1.5em .2em 0; vertical-align: top }
th { border-bottom: 1px solid #c5cbd1; white-space: nowrap } td:not(:last-child) { white-space: nowrap }
.passed { color: #2e7d4f } .failed { color: #b3261e }
svg text { font-size: 11px; fill: #56606a } polyline { fill: none; stroke-width: 1.3 }
.grid { stroke: #0002 } .mark { stroke: #b3261e; stroke-width: 2; stroke-dasharray: 4 3 }
.fault { fill: #fbd5c0; background: #fbd5c0 } .recovery { fill: #fdf0cf; background: #fdf0cf }
.election { fill: #e4e7ea; background: #e4e7ea } .quiet { fill: #d9f0df; background: #d9f0df }
p span { padding: .1em .5em }`;

const table = (headings: string[], rows: (string | number)[][]) =>
  `<table><tr>${headings.map((heading) => `<th>${heading}</th>`).join('')}</tr>
${rows.map((row) => `<tr>${row.map((cell) => `<td>${escape(cell)}</td>`).join('')}</tr>`).join('\n')}</table>`;

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

function charts(history: History, time: Parameters<typeof chart>[0]['time']) {
  const count = Math.min(POINTS_MAX, Math.ceil((time.until - time.from) / 2_000));
  const stepMs = (time.until - time.from) / count;
  const fold = <Item extends Entry>(entries: Item[], combine: (value: number, entry: Item) => number) => {
    const values = new Array<number>(count).fill(0);
    for (const entry of entries) {
      const index = Math.floor((entry.at - time.from) / stepMs);
      if (index >= 0 && index < count) values[index] = combine(values[index]!, entry);
    }
    return values;
  };
  const rate = <Item extends Entry>(entries: Item[], amountOf = (_entry: Item) => 1) =>
    fold(entries, (sum, entry) => sum + (amountOf(entry) * 1000) / stepMs);
  const slowest = (entries: Entry<'ack' | 'read'>[]) =>
    fold(entries, (ms, { at, sentAt }) => Math.max(ms, at - sentAt));
  const acks = history.of('ack');
  const reads = history.of('read').filter(({ group }) => group !== 'audit');
  const all: { title: string; isLogarithmic?: boolean; series: Record<string, number[]> }[] = [
    { title: 'Records per second', series: { acknowledged: rate(acks), read: rate(reads) } },
    { title: 'Kilobytes per second', series: { acknowledged: rate(acks, ({ bytes }) => bytes / 1000) } },
    {
      title: 'Highest latency in milliseconds',
      isLogarithmic: true,
      series: {
        'acks=all': slowest(acks.filter(({ topic }) => topic !== ACKS_1_TOPIC)),
        'acks=1': slowest(acks.filter(({ topic }) => topic === ACKS_1_TOPIC)),
        'from producer to consumer': slowest(reads),
      },
    },
    {
      title: 'Errors per second',
      series: { 'errors of clients': rate(history.of('error')), 'warnings of nodes': rate(history.of('warning')) },
    },
  ];
  return all.map((options) => chart({ ...options, time }));
}

/** The most frequent messages, without the numbers and fields that make each one unique. */
function commonMessages(entries: Entry<'error' | 'warning'>[]) {
  const patternOf = ({ message }: { message: string }) =>
    message
      .replace(/ \{".*/, '')
      .replaceAll(/\d+/g, 'N')
      .slice(0, 200);
  return [...Map.groupBy(entries, patternOf)]
    .sort((a, b) => b[1].length - a[1].length)
    .slice(0, ROWS_MAX)
    .map(([pattern, { length }]) => [length, pattern]);
}

export function reportPage({
  systemName,
  command,
  findings,
  figures,
  pauses,
  history,
  timeline,
}: {
  systemName: string;
  /** Repeats the schedule. */
  command: string;
  findings: Finding[];
  /** By label. */
  figures: Record<string, string | number>;
  pauses: { flow: string; ms: number; at: number }[];
  history: History;
  timeline: Period[];
}) {
  const from = timeline[0]?.from ?? Date.now();
  const until = Math.max(from + 1, timeline.at(-1)?.until ?? 0);
  const marks = findings.flatMap(({ at }) => (at !== undefined && at >= from && at <= until ? [at] : []));
  const since = (at: number) => clock(Math.max(0, at - from));
  const outcome = findings.length === 0 ? 'passed' : 'failed';
  const periods = timeline.map(({ title, notes, from: begin, healedAt, until: end }, index) => [
    index + 1,
    since(begin),
    healedAt === undefined ? '' : seconds(end - healedAt),
    [title, ...notes].join('. '),
  ]);
  const resources = history.of('sample').map(({ at, client, memoryBytes, descriptors, diskBytes }) => {
    return [since(at), client, `${Math.round(memoryBytes / 1e6)} MB`, descriptors, `${Math.round(diskBytes / 1e6)} MB`];
  });
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><title>Endurance test ${outcome}</title><style>${STYLE}</style>
<h1>Endurance test of ${systemName}: <span class="${outcome}">${outcome}</span></h1>
<p>To repeat this schedule: <code>${escape(command)}</code></p>
<ul class="failed">${findings.map(({ message, at }) => `<li>${at === undefined ? '' : `${since(at)}: `}${escape(message)}</li>`).join('')}</ul>
${table(['figure', 'value'], Object.entries(figures))}
<h2>Timeline</h2>
<p><span class="fault">fault</span> <span class="recovery">recovery</span> <span class="election">preferred leader election</span>
<span class="quiet">quiet period</span> Numbers refer to the steps below. A dashed line marks a finding.</p>
${charts(history, { from, until, timeline, marks }).join('\n')}
<h2>Steps</h2>${table(['step', 'start', 'recovery', 'events'], periods)}
<h2>Longest pauses</h2>${table(
    ['pause', 'ended', 'flow'],
    pauses.slice(0, ROWS_MAX).map(({ ms, at, flow }) => [seconds(ms), since(at), flow]),
  )}
<h2>Errors of clients</h2>${table(['count', 'message'], commonMessages(history.of('error')))}
<h2>Warnings of nodes</h2>${table(['count', 'message'], commonMessages(history.of('warning')))}
<h2>Resources at the end of each quiet period</h2>${table(['time', 'node', 'memory', 'descriptors', 'disk'], resources)}
</html>`;
}
