// Milena's schema registry and Karapace, in turns, on one topic with 50,000 schemas. Set CONFORMANCE_KARAPACE to the
// command that starts Karapace.
import { performance } from 'node:perf_hooks';
import type { Note } from '../conformance/harness/case-context.ts';
import { produce } from '../conformance/harness/clients/kcat.ts';
import { startCluster, type Cluster } from '../conformance/harness/cluster.ts';
import { footprint } from '../conformance/harness/footprint.ts';
import { startKarapace } from '../conformance/harness/karapace.ts';
import { unmet } from '../conformance/harness/prerequisites.ts';
import { median } from '../conformance/harness/process.ts';
import { registryUrls } from '../conformance/harness/schema-registry.ts';
import { printFigures, runRounds, type Measured } from './compare/rounds.ts';
import type { Figures } from './compare/workloads.ts';
import { processSeconds } from './cpu/thread-times.ts';
import { sendRequests } from './schema-registry/http-load.ts';

export const title = 'start, memory and lookups of a schema registry with 50,000 schemas, beside Karapace';

const SCHEMAS = 50_000;
const VERSIONS_PER_SUBJECT = 5;
const ROUNDS = 3;
const LOAD = { connections: 16, seconds: 4 };

/** Version `(id - 1) % 5 + 1` of a subject: an Avro record with 9 to 13 fields, of about 700 bytes. */
function schemaOf(id: number) {
  const number = Math.ceil(id / VERSIONS_PER_SUBJECT);
  const version = ((id - 1) % VERSIONS_PER_SUBJECT) + 1;
  const fields = Array.from({ length: 8 + version }, (_, index) => ({
    name: `attribute_${index}`,
    type: ['null', ['string', 'long', 'double'][index % 3]],
    default: null,
  }));
  const schema = JSON.stringify({ type: 'record', name: `Event${number}`, namespace: 'com.example', fields });
  return { subject: `events-${number}-value`, version, id, schema };
}

/** Prepared in advance, so that the client needs little CPU. The ids are spread over all subjects. */
const SAMPLE = Array.from({ length: 10_000 }, (_, index) => schemaOf(((index * 7919) % SCHEMAS) + 1));
const LOOKUPS = {
  'by id': SAMPLE.map(({ id }) => ({ line: `GET /schemas/ids/${id}` })),
  'by schema': SAMPLE.map(({ subject, schema }) => ({
    line: `POST /subjects/${subject}`,
    body: JSON.stringify({ schema }),
  })),
  'of latest': SAMPLE.map(({ subject }) => ({ line: `GET /subjects/${subject}/versions/latest` })),
};

function fillTopic(bootstrap: string) {
  const lines = Array.from({ length: SCHEMAS }, (_, index) => {
    const value = { ...schemaOf(index + 1), deleted: false };
    const key = { keytype: 'SCHEMA', subject: value.subject, version: value.version, magic: 1 };
    return `${JSON.stringify(key)}\t${JSON.stringify(value)}\n`;
  });
  // A registry writes each record as a batch of its own.
  const settings = ['batch.num.messages=1', 'enable.idempotence=true'];
  return produce(bootstrap, '_schemas', lines.join(''), { settings, flags: ['-K', '\t'], timeoutMs: 300_000 });
}

interface Registry {
  name: string;
  start: () => Promise<{ url: string; pid: number; stop: () => Promise<unknown> }>;
}

async function startMilena(cluster: Cluster) {
  const id = cluster.ids('registry')[0]!;
  const { pid } = cluster.restart('registry', id);
  await cluster.isReady('registry', id, 120_000);
  return { url: registryUrls(cluster)[0]!, pid: pid!, stop: () => cluster.kill9('registry', id) };
}

async function measure({ start }: Registry) {
  const began = performance.now();
  const { url, pid, stop } = await start();
  try {
    const measured: Measured = {
      'start, s': (performance.now() - began) / 1000,
      'start, CPU s': processSeconds(pid),
      'RSS after the start, MiB': footprint(pid).rssMib,
    };
    for (const [name, requests] of Object.entries(LOOKUPS)) {
      let sent = 0;
      const next = () => requests[sent++ % requests.length]!;
      await sendRequests({ ...LOAD, url, next, seconds: 1 });
      const before = { cpuSeconds: processSeconds(pid), ms: performance.now() };
      const responses = await sendRequests({ ...LOAD, url, next });
      measured[`lookups ${name} per s`] = (1000 * responses) / (performance.now() - before.ms);
      measured[`lookups ${name}, CPU µs each`] = (1e6 * (processSeconds(pid) - before.cpuSeconds)) / responses;
    }
    return { ...measured, 'RSS after the lookups, MiB': footprint(pid).rssMib };
  } finally {
    await stop();
  }
}

export async function run(print: Note) {
  const set = ['group.initial.rebalance.delay.ms=0'];
  const cluster = await startCluster({ controllers: 1, brokers: 3, registries: 1, set });
  try {
    await fillTopic(cluster.bootstrap);
    await cluster.kill9('registry', cluster.ids('registry')[0]!);
    const peers: Registry[] = [{ name: 'Milena', start: () => startMilena(cluster) }];
    const missing = await unmet(['karapace']);
    if (missing !== undefined) print(`without ${missing}`);
    else
      peers.push({ name: 'Karapace', start: () => startKarapace({ bootstrap: cluster.bootstrap, topic: '_schemas' }) });
    const figures: Figures = {};
    await runRounds(peers, measure, ROUNDS, figures);
    printFigures(figures, print);
    if (missing !== undefined) return;
    for (const [name, { Milena, Karapace }] of Object.entries(figures))
      print(`Milena / Karapace, ${name}: ${(median(Milena!) / median(Karapace!)).toPrecision(3)}`);
  } finally {
    await cluster.stop();
  }
}
