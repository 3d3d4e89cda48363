// Produce latency against rate, with three replicas and acks=all.
import { median } from '../../conformance/harness/process.ts';
import { latencyChart, type Percentile } from './latency-chart.ts';
import { produceLoad, withTopic } from './loads.ts';
import { settings, withPeers, type Peer } from './peers.ts';
import { runRounds, type Measured } from './rounds.ts';
import { cell, kafka, milena, table, verdictCell } from './tables.ts';
import type { Context, Figures } from './workloads.ts';

interface Point {
  lingerMs: number;
  rate: number;
}

/** Rates are in records per second. */
const curves = [
  { lingerMs: 0, rates: [100, 500, 2_000, 10_000] },
  { lingerMs: 5, rates: [1_000, 5_000, 20_000] },
];
const pointSeconds = 3;
/** Many small requests, so that the JIT compilers optimize the request path. One discarded round follows. */
const jitWarmUp = { lingerMs: 0, rate: 2_000 };
const warmUpSeconds: Record<string, number> = { [kafka]: 45, [milena]: 15 };
/** A cluster sustains a rate if it acknowledges at least this share of it. */
const sustainedShare = 0.98;
/**
 * The Java producer's defaults. With librdkafka's, the client would use Nagle's algorithm, and would queue unbatched
 * requests without limit on a connection, where Kafka processes them one at a time.
 */
const likeJava = ['enable.idempotence=true', 'socket.nagle.disable=true'];

export const title = 'Produce latency against rate';

export const description = `One idempotent producer sends records of 1 KiB at a fixed rate to six partitions on three nodes, with three replicas, \`min.insync.replicas=2\`, \`acks=all\` and Nagle's algorithm off. The load is open-loop: a latency runs from the time at which a record was due until its acknowledgement, so a stall counts for every record that it delays. Like the Java producer, the client has at most five requests in flight, and batches the records that wait for them even with \`linger.ms=0\`.

Kafka warms up for more than a minute, and Milena for half a minute. A round measures each rate for ${pointSeconds} seconds. That is too short to include rare pauses, and the p99 at the lowest rate rests on three records per round. A cluster sustains a rate if its median round acknowledges at least ${100 * sustainedShare} % of that rate. Otherwise its latency depends on the length of the run, and the table makes no comparison.`;

const rowName = (lingerMs: number, rate: number, what: string) => `linger.ms=${lingerMs} at ${rate} records/s: ${what}`;
const acknowledgedRate = 'acknowledged, 1/s';

const producePaced = (peer: Peer, topic: string, { lingerMs, rate, seconds }: Point & { seconds: number }) =>
  produceLoad(peer, topic, { count: rate * seconds, set: [...likeJava, `linger.ms=${lingerMs}`, `rate=${rate}`] });

const measureCurves = (peer: Peer) =>
  withTopic(peer, {}, async (topic) => {
    const measured: Measured = {};
    for (const { lingerMs, rates } of curves)
      for (const rate of rates) {
        const { p50, p99, records, seconds } = await producePaced(peer, topic, {
          lingerMs,
          rate,
          seconds: pointSeconds,
        });
        measured[rowName(lingerMs, rate, 'p50, ms')] = p50 / 1e3;
        measured[rowName(lingerMs, rate, 'p99, ms')] = p99 / 1e3;
        measured[rowName(lingerMs, rate, acknowledgedRate)] = records / seconds;
      }
    return measured;
  });

export const measure = ({ starts, rounds, figures }: Context) =>
  withPeers(starts, 3, { ...settings(3), 'min.insync.replicas': '2' }, async (peers) => {
    for (const peer of peers)
      await withTopic(peer, {}, (topic) =>
        producePaced(peer, topic, { ...jitWarmUp, seconds: warmUpSeconds[peer.name]! }),
      );
    await runRounds(peers, measureCurves, 1, {});
    await runRounds(peers, measureCurves, rounds, figures);
  });

/** The rounds' values of one point by cluster name, without the clusters that did not sustain the rate. */
function sustained(figures: Figures, { lingerMs, rate }: Point, percentile: string) {
  const acknowledged = figures[rowName(lingerMs, rate, acknowledgedRate)]!;
  const byPeer = Object.entries(figures[rowName(lingerMs, rate, `${percentile}, ms`)]!);
  return Object.fromEntries(byPeer.filter(([peer]) => median(acknowledged[peer]!) >= sustainedShare * rate));
}

export function render(figures: Figures) {
  const panels = curves.map(({ lingerMs, rates }) => ({
    lingerMs,
    points: rates.map((rate) => ({
      rate,
      p50: sustained(figures, { lingerMs, rate }, 'p50'),
      p99: sustained(figures, { lingerMs, rate }, 'p99'),
    })),
  }));
  const tableOf = (percentile: Percentile) =>
    table(
      ['`linger.ms`', 'records/s', `${kafka}: ${percentile}, ms`, `${milena}: ${percentile}, ms`, 'ahead'],
      panels.flatMap(({ lingerMs, points }) =>
        points.map((point) => [
          lingerMs,
          point.rate.toLocaleString('en'),
          ...[kafka, milena].map((peer) =>
            peer in point[percentile] ? cell(point[percentile][peer]) : 'not sustained',
          ),
          verdictCell(percentile, point[percentile]),
        ]),
      ),
    );
  const image = 'performance-latency.svg';
  const chart = `![Median and p99 produce latency against rate, with the values of the tables below](../images/${image})`;
  return { text: [chart, tableOf('p50'), tableOf('p99')].join('\n\n'), images: { [image]: latencyChart(panels) } };
}
