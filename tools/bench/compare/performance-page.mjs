// docs/reference/performance.md and its chart, from the results that `npm run bench -- compare` measured.
import { median } from '../../conformance/harness/process.mjs';
const peers = ['Apache Kafka', 'Milena'];
/** Whether a result is a rate, where higher is better. */
const isRate = (name) => /MB\/s$|1\/s$/.test(name);

const shown = (value) => (value >= 100 ? Math.round(value).toLocaleString('en') : `${Number(value.toPrecision(2))}`);

/** The factor by which Milena's median is better than Apache Kafka's. */
function advantage(name, byPeer) {
  const [kafka, milena] = peers.map((peer) => median(byPeer[peer]));
  return isRate(name) ? milena / kafka : kafka / milena;
}

/** Renders the page and its chart. Requires results of both Apache Kafka and Milena. */
export function performancePage({ commit, machine, rounds, figures }) {
  const rows = Object.entries(figures).map(([name, byPeer]) => {
    const cells = peers.map((peer) => {
      const values = byPeer[peer];
      const range = values.length > 1 ? ` (${shown(Math.min(...values))} to ${shown(Math.max(...values))})` : '';
      return `${shown(median(values))}${range}`;
    });
    return `| ${name} | ${cells.join(' | ')} | ${advantage(name, byPeer).toFixed(1)}x |`;
  });
  const page = `# Performance

This benchmark runs the same load against Apache Kafka 4.4, with the default heap size of its scripts, and against Milena. The two run alternately on one machine, which also runs the client. Values are medians of ${rounds} rounds, with the range in parentheses. CPU time is that of the brokers.

| measurement | ${peers.join(' | ')} | Milena is better by |
| --- | --- | --- | --- |
${rows.join('\n')}

![The factor by which Milena is better, for each row of the table](../images/performance.svg)

The rows with 2,000 connections repeat the load while that many other connections are open, 200 of them slow consumers. A slowdown is the time with these connections divided by the time without them.

Measured on ${machine}, at commit ${commit}. The client uses a large part of the two cores, so the brokers could do more with the client on another machine. [Performance limits](performance-bounds.md) lists the goals, and explains those that Milena misses.

To repeat the benchmark, run \`npm run bench -- compare --write\`. It needs Java, Maven, a C compiler and librdkafka's headers.
`;
  return { page, plot: plot(Object.entries(figures).map(([name, each]) => ({ name, times: advantage(name, each) }))) };
}

const size = { row: 26, left: 330, unit: 60, top: 30, width: 760 };
const style = `
text { font: 12px system-ui, sans-serif; fill: #57606a }
.better { fill: #2f81f7 } .worse { fill: #d9730d } .even { stroke: #8b949e; stroke-dasharray: 3 4 }
@media (prefers-color-scheme: dark) { text { fill: #9da7b3 } }
`;

/** A bar for each figure, from 1 (as good as Apache Kafka) to the right or to the left, by powers of two. */
function plot(rows) {
  const height = size.top + rows.length * size.row + 10;
  const x = (times) => size.left + size.unit * (1 + Math.log2(Math.min(32, Math.max(0.5, times))));
  const bars = rows.map(({ name, times }, index) => {
    const y = size.top + index * size.row;
    const [from, to] = [Math.min(x(1), x(times)), Math.max(x(1), x(times))];
    const kind = times >= 1 ? 'better' : 'worse';
    return `<text x="${size.left - 10}" y="${y + 14}" text-anchor="end">${name}</text>
<rect class="${kind}" x="${from.toFixed(1)}" y="${y + 3}" width="${(to - from).toFixed(1)}" height="14"/>
<text x="${(to + 6).toFixed(1)}" y="${y + 14}">${times.toFixed(1)}x</text>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${size.width} ${height}" width="${size.width}" height="${height}"><style>${style}</style>
<text x="${x(1)}" y="18" text-anchor="middle">Apache Kafka</text>
<path class="even" d="M${x(1)} 24V${height - 6}"/>
${bars.join('\n')}
</svg>
`;
}
