// Workers of Kafka Connect in distributed mode, from Apache's published jars, and their REST API.
import { join } from 'node:path';
import { JAVA_WARNINGS_ONLY, startProgram } from '../background-program.ts';
import { connectClassPath } from '../prerequisites.ts';
import { expect } from '../process.ts';
import { readProperties, reservePort, writeProperties } from '../properties.ts';
import { javaSecurityFile } from '../secured/client-security.ts';

const mainClass = 'org.apache.kafka.connect.cli.ConnectDistributed';
const host = '127.0.0.1';
const readyWithinMs = 90_000;
const topics = ['config', 'offset', 'status'];

/**
 * Starts one worker of the group `connect`; every source task writes its records and their offsets in one transaction.
 * `set` adds to its configuration.
 */
export async function startWorker({
  bootstrap,
  directory,
  name,
  set = {},
}: {
  bootstrap: string;
  directory: string;
  name: string;
  set?: Record<string, string>;
}) {
  const config = join(directory, `${name}.properties`);
  const address = `http://${host}:${await reservePort()}`;
  const storage = topics.flatMap((topic) => [
    [`${topic}.storage.topic`, `connect-${topic}`],
    [`${topic}.storage.replication.factor`, '3'],
  ]);
  const securityFile = javaSecurityFile();
  const ownSecurity = Object.entries(securityFile === undefined ? {} : readProperties(securityFile));
  // A worker does not pass its own settings to the clients of its connectors.
  const security = ['', 'producer.', 'consumer.', 'admin.'].flatMap((prefix) =>
    ownSecurity.map(([key, value]) => [`${prefix}${key}`, value]),
  );
  writeProperties(config, {
    'bootstrap.servers': bootstrap,
    'group.id': 'connect',
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'exactly.once.source.support': 'enabled',
    'offset.flush.interval.ms': '1000',
    'scheduled.rebalance.max.delay.ms': '2000',
    'session.timeout.ms': '6000',
    'heartbeat.interval.ms': '1000',
    'offset.storage.partitions': '3',
    listeners: address,
    ...Object.fromEntries(security),
    ...Object.fromEntries(storage),
    ...set,
  });
  const java = ['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', JAVA_WARNINGS_ONLY, '-cp', connectClassPath()];
  const worker = startProgram(`worker ${name}`, [...java, mainClass, config]);

  const request = async <Body = unknown>(path: string, method = 'GET', body?: object): Promise<Body | undefined> => {
    const response = await fetch(`${address}${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: body === undefined ? null : JSON.stringify(body),
      signal: AbortSignal.timeout(30_000),
    });
    const text = await response.text();
    expect(response.ok, `${method} ${path}: ${response.status} ${text}`);
    return text === '' ? undefined : JSON.parse(text);
  };
  return {
    ...worker,
    request,
    isReady: () =>
      worker.until(`worker ${name} to respond`, readyWithinMs, () => request('/connectors').catch(() => undefined)),
    /** Waits until every task of a connector is running on some worker. Fails if one has failed. */
    isRunning: (connector: string) =>
      worker.until(`${connector} to run`, readyWithinMs, async () => {
        const status = await request<{ tasks: { state: string }[] }>(`/connectors/${connector}/status`).catch(
          () => undefined,
        );
        const states = status?.tasks.map(({ state }) => state) ?? [];
        expect(!states.includes('FAILED'), JSON.stringify(status));
        return states.length > 0 && states.every((state) => state === 'RUNNING');
      }),
  };
}
