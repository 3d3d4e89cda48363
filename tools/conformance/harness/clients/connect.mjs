// Workers of Kafka Connect in distributed mode, from Apache's published jars, and their REST API.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { connectClassPath } from '../prerequisites.mjs';
import { expect, until } from '../process.mjs';
import { readProperties, reservePort, writeProperties } from '../properties.mjs';
import { javaSecurityFile } from '../secured/client-security.mjs';

const mainClass = 'org.apache.kafka.connect.cli.ConnectDistributed';
const host = '127.0.0.1';
const readyWithinMs = 90_000;
const topics = ['config', 'offset', 'status'];

/** Starts one worker of the group `connect`; every source task writes its records and their offsets in one transaction. */
export async function startWorker({ bootstrap, directory, name }) {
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
  });
  const java = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-cp', connectClassPath(), mainClass, config];
  const child = spawn('java', java, { stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (output = `${output}${chunk}`.slice(-4_000)));

  const request = async (path, method = 'GET', body = undefined) => {
    const response = await fetch(`${address}${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: body === undefined ? undefined : JSON.stringify(body),
      signal: AbortSignal.timeout(30_000),
    });
    const text = await response.text();
    expect(response.ok, `${method} ${path}: ${response.status} ${text}`);
    return text === '' ? undefined : JSON.parse(text);
  };
  return {
    request,
    output: () => output,
    isReady: () =>
      until(`worker ${name} to respond`, readyWithinMs, () => {
        expect(child.exitCode === null, `worker ${name} has ended: ${output}`);
        return request('/connectors').then(
          () => true,
          () => false,
        );
      }),
    kill: () => child.kill('SIGKILL'),
  };
}
