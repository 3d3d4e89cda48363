import kafkajs, { type Producer } from 'kafkajs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import { expectTrace, outline, withTracedCluster, type TracedCluster } from '../harness/tracing/traced-cluster.ts';
import { kafkajsSecurity } from '../harness/secured/client-security.ts';

export const title = 'Jaeger shows one trace for a transaction, with its outcome and the markers on each broker';
export const needs = ['jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'orders';
const operation = 'transaction';
const set = [
  'transaction.state.log.num.partitions=1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms=500',
];

/** Jaeger rounds times to microseconds. */
const ROUNDING_MS = 0.01;

/** Waits for the trace of the transaction whose transactional id is named after its outcome. */
function traceOf({ cluster, jaeger }: TracedCluster, outcome: string) {
  const tags = { 'milena.transactional.id': outcome };
  const decision = outcome === 'commit' ? 'commit' : 'abort';
  return expectTrace(jaeger, { role: 'broker', operation, tags }, (spans) => {
    const named = (name: string) => spans.filter((span) => span.operation === name);
    const root = named(operation)[0]!;
    const markers = [...named('WriteMarkers'), ...named('append markers')];
    // The coordinator appends to its own partitions. On any other broker, the server span shows the append.
    const hasMarkers = (id: number) =>
      markers.some(
        ({ instance, operation, tags }) =>
          instance === `${id}` &&
          (instance === root.instance ? operation === 'append markers' : tags['span.kind'] === 'server'),
      );
    const [prepare] = named(`prepare ${decision}`);
    const rpcs = named('WriteMarkers');
    return {
      'the outcome': root.tags['milena.transaction.outcome'] === outcome,
      'the producer': Number(root.tags['milena.producer.id']) >= 0 && Number(root.tags['milena.producer.epoch']) >= 0,
      'an error only for a timeout or fencing': Boolean(root.tags.error) === ['timeout', 'fenced'].includes(outcome),
      'all writes': ['add partitions', `prepare ${decision}`, `complete ${decision}`].every(
        (name) => named(name).length > 0,
      ),
      'markers on each broker': cluster.ids('broker').every(hasMarkers),
      'no marker before the decision is committed': markers
        .filter(({ parent }) => parent === root.id)
        .every(({ startMs }) => prepare !== undefined && startMs >= prepare.startMs + prepare.durationMs - ROUNDING_MS),
      'both sides of the RPCs': ['client', 'server'].every((kind) =>
        rpcs.some((rpc) => rpc.tags['span.kind'] === kind),
      ),
    };
  });
}

export async function run(note: Note, { startCluster }: CaseContext) {
  await withTracedCluster({ startCluster, controllers: 1, set }, async (traced) => {
    const { bootstrap } = traced.cluster;
    await createTopic(bootstrap, topic, { partitions: 3 });
    const retry = { retries: 30, initialRetryTime: 100, maxRetryTime: 1_000 };
    const kafka = new kafkajs.Kafka({
      ...kafkajsSecurity(),
      brokers: bootstrap.split(','),
      logLevel: kafkajs.logLevel.NOTHING,
      retry,
    });
    const producers: Producer[] = [];
    async function connect(transactionalId: string, transactionTimeout = 60_000) {
      const createPartitioner = kafkajs.Partitioners.DefaultPartitioner;
      const producer = kafka.producer({
        transactionalId,
        transactionTimeout,
        createPartitioner,
        idempotent: true,
        retry,
      });
      producers.push(producer);
      await producer.connect();
      return producer.transaction();
    }
    async function write(transactionalId: string, transactionTimeout?: number) {
      const transaction = await connect(transactionalId, transactionTimeout);
      await transaction.send({ topic, messages: [0, 1, 2].map((partition) => ({ partition, value: 'order' })) });
      return transaction;
    }
    // One transaction at a time, because concurrent ones may share a marker request, which only one trace shows.
    const endings = {
      commit: async () => (await write('commit')).commit(),
      abort: async () => (await write('abort')).abort(),
      fenced: () => write('fenced').then(() => connect('fenced')),
      timeout: () => write('timeout', 3_000),
    };
    try {
      for (const [outcome, end] of Object.entries(endings)) {
        await end();
        note(`${outcome}:\n${outline(await traceOf(traced, outcome))}`);
      }
    } finally {
      await Promise.all(producers.map((producer) => producer.disconnect()));
    }
  });
}
