// A Milena cluster that other clusters reach only through slow links, and the load that they mirror from it.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { startCluster } from '../cluster.ts';
import { OperatedCluster } from '../health-findings/operated-cluster.ts';
import { freeAddress, readProperties, withListener } from '../properties.ts';
import { startSlowLink } from '../slow-link.ts';

export type DistantCluster = Awaited<ReturnType<typeof startDistantCluster>>;

/** The result of `startLoad`. */
export interface DistantLoad {
  /** What has ended the load early. */
  failure: Error | undefined;
  /** Writes a transaction that never ends, and returns the log end offset after it in each partition. */
  leaveTransactionOpen(): Promise<number[]>;
  stop(): Promise<void>;
}

/** The topics of `startLoad`. The second one has transactions. */
export const DISTANT_TOPICS = ['distant.events', 'distant.payments'] as const;
export const DISTANT_PARTITIONS = [0, 1, 2];
export const TRANSACTIONAL_ID = 'checkout';
const [EVENTS, PAYMENTS] = DISTANT_TOPICS;
const PAUSE_MS = 100;
const PROTOCOLS = 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT';

/**
 * Starts the cluster, with one replica of each partition of `DISTANT_TOPICS`. `slowBootstrap` is a listener whose bytes
 * take `latencyMs` in each direction, at the address `host`.
 */
export async function startDistantCluster({
  latencyMs,
  host,
  log,
}: {
  latencyMs: number;
  host?: string;
  log?: (chunk: Buffer) => void;
}) {
  // With one broker, `milena dev` runs all nodes in one process, which cannot restart the broker alone.
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1, log, readyWithinMs: 180_000 });
  const operated = new OperatedCluster(cluster);
  const ids = cluster.ids('broker');
  const links: Awaited<ReturnType<typeof startSlowLink>>[] = [];
  const stop = () => cluster.stop().finally(() => links.forEach((link) => link.close()));
  try {
    for (const id of ids) {
      const address = await freeAddress();
      const link = await startSlowLink(address, latencyMs, host);
      links.push(link);
      const listener = { name: 'DISTANT', protocol: 'PLAINTEXT', address, advertised: link.address };
      const properties = readProperties(operated.configOf(id));
      const defaults = { 'advertised.listeners': properties.listeners!, 'listener.security.protocol.map': PROTOCOLS };
      await operated.restart(id, withListener({ ...defaults, ...properties }, listener));
    }
    const replicas = DISTANT_PARTITIONS.map((index) => [ids[index % ids.length]!]);
    for (const topic of DISTANT_TOPICS) await operated.createTopic(topic, replicas);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    operated,
    slowBootstrap: links.map(({ address }) => address).join(),
    directoryOf: (partition: string) => ids.map((id) => join(cluster.data, `broker-${id}`, partition)).find(existsSync),
    /** Kills every process. The files stay, as the reference for what a mirror must hold. */
    destroy: () => Promise.all(cluster.ready.processes.map(({ role, id }) => cluster.kill9(role, id))),
    stop,
  };
}

/** Creates a KafkaJS producer that is idempotent, and transactional if it has an id. */
export async function connectProducer(bootstrap: string, transactionalId?: string) {
  const client = new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING });
  const options = { idempotent: true, maxInFlightRequests: 1, transactionTimeout: 600_000, retry: { retries: 8 } };
  const createPartitioner = kafkajs.Partitioners.DefaultPartitioner;
  const producer = client.producer({
    ...options,
    ...(transactionalId !== undefined && { transactionalId }),
    createPartitioner,
  });
  await producer.connect();
  return producer;
}

/** The argument of KafkaJS's `send` that writes `value` to every partition of a topic. */
export const toAllPartitions = (topic: string, value: string) => ({
  topic,
  compression: kafkajs.CompressionTypes.GZIP,
  messages: DISTANT_PARTITIONS.map((partition) => ({ partition, value })),
});

/**
 * Writes to `DISTANT_TOPICS` until `stop`, or until the cluster is gone. The value of a transaction's records begins
 * with `committed`, `aborted` or `open`.
 */
export async function startLoad(bootstrap: string) {
  const ids = [undefined, TRANSACTIONAL_ID, 'forgotten'];
  const producers = await Promise.all(ids.map((id) => connectProducer(bootstrap, id)));
  const [events, payments, forgotten] = producers;
  let isStopped = false;
  const write = async () => {
    for (let count = 0; !isStopped; count += 1) {
      const outcome = count % 3 === 2 ? 'aborted' : 'committed';
      const transaction = await payments!.transaction();
      await transaction.send(toAllPartitions(PAYMENTS, `${outcome}-${count}`));
      await events!.send(toAllPartitions(EVENTS, `event-${count}`));
      await delay(PAUSE_MS);
      await (outcome === 'aborted' ? transaction.abort() : transaction.commit());
    }
  };
  const load: DistantLoad = {
    failure: undefined,

    async leaveTransactionOpen() {
      const written = await (await forgotten!.transaction()).send(toAllPartitions(PAYMENTS, 'open'));
      const endOf = (index: number) => Number(written.find(({ partition }) => partition === index)?.baseOffset) + 1;
      return DISTANT_PARTITIONS.map(endOf);
    },
    async stop() {
      isStopped = true;
      await writing;
      await Promise.all(producers.map((producer) => producer.disconnect()));
    },
  };
  const writing = write().catch((error: Error) => void (load.failure = error));
  return load;
}
