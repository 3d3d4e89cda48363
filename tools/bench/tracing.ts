// What tracing costs a producer: two equal clusters, one with tracing off and one with its defaults, loaded in turns.
import { once } from 'node:events';
import { createServer } from 'node:http';

import type { Note } from '../conformance/harness/case-context.ts';
import { startCluster } from '../conformance/harness/cluster.ts';
import { portOf } from '../conformance/harness/port-of.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { median } from '../conformance/harness/process.ts';
import { produceLoad, withTopic } from './compare/loads.ts';
import { Peer, settings } from './compare/peers.ts';
import { printFigures, runRounds } from './compare/rounds.ts';
import type { Figures } from './compare/workloads.ts';

export const title = 'librdkafka with acks=all to three replicas, ten records of 100 B per batch: tracing off and on';
export const needs: Prerequisite[] = ['recordClient'];

/** Small batches make many requests, and tracing costs per request. */
const smallBatches = ['linger.ms=0', 'batch.num.messages=10'];

/** Starts an OTLP/HTTP collector that counts and discards what it receives. */
async function startSink() {
  let bytes = 0;
  const server = createServer((request, response) => {
    request.on('data', (chunk: Buffer) => (bytes += chunk.length)).on('end', () => response.end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const port = portOf(server);
  return { endpoint: `http://127.0.0.1:${port}`, receivedBytes: () => bytes, close: () => server.close() };
}

async function startPeer(name: string, endpoint: string | undefined) {
  const set = Object.entries(settings(3)).map(([key, value]) => `${key}=${value}`);
  const cluster = await startCluster({ controllers: 1, set, env: { OTEL_EXPORTER_OTLP_ENDPOINT: endpoint } });
  const pids = cluster.ids('broker').map((id) => cluster.pid('broker', id));
  return new Peer(name, { bootstrap: cluster.bootstrap, pids, stop: () => cluster.stop() });
}

const loadOf = (count: number) => (peer: Peer) =>
  withTopic(peer, {}, async (topic) => {
    const { seconds, cpu } = await produceLoad(peer, topic, { size: 100, count, set: smallBatches });
    return { 'records/s': count / seconds, 'broker CPU, µs per record': (1e6 * cpu) / count };
  });

export async function run(print: Note, { rounds = 11, records = 500_000 } = {}) {
  const sink = await startSink();
  const peers = [];
  const figures: Figures = {};
  try {
    peers.push(await startPeer('off', undefined));
    peers.push(await startPeer('on', sink.endpoint));
    const load = loadOf(records);
    await runRounds(peers, load, 1, {}); // warms up the JIT compiler
    // The order alternates, so that neither cluster always runs while the other one cleans up.
    for (let round = 0; round < rounds; round += 1)
      await runRounds(round % 2 === 0 ? peers : peers.toReversed(), load, 1, figures);
  } finally {
    for (const peer of peers) await peer.stop();
    sink.close();
  }
  if (sink.receivedBytes() === 0) throw new Error('the cluster with tracing on exported no spans');
  printFigures(figures, print);
  for (const [name, { off, on }] of Object.entries(figures))
    print(`${name}: ${(100 * (median(on!) / median(off!) - 1)).toFixed(1)} % change with tracing on`);
  print(`medians of ${rounds} rounds of ${records} records; ${sink.receivedBytes()} bytes of spans exported`);
}
