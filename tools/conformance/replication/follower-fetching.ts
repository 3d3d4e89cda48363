import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { kafkaTool, mainClasses } from '../harness/clients/kafka-tools.ts';
import { produce } from '../harness/clients/kcat.ts';
import { monitorPage, valueOf } from '../harness/clients/metrics-page.ts';
import type { Cluster } from '../harness/cluster.ts';
import { kafkaClassPath } from '../harness/prerequisites.ts';
import { expect, until, withDetails } from '../harness/process.ts';
import { javaToolSecurity } from '../harness/secured/client-security.ts';

export const title =
  'Java and librdkafka consumers with client.rack read from the follower in their rack, never beyond the high watermark';
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const topic = 'nearby';
const boundMs = 90_000;
/** The Java consumer is in the rack of broker 2, librdkafka in that of broker 3. Broker 4 holds back the high watermark. */
const leader = 1;
const ofJava = 2;
const ofLibrdkafka = 3;
const paused = 4;
const settings = [
  'replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector',
  // The paused broker must stay in the ISR.
  'broker.session.timeout.ms=120000',
  'broker.fast.fencing.timeout.ms=0',
  'replica.lag.time.max.ms=120000',
];

/** Starts a consumer that prints one value per line. */
function startConsumer(command: string, args: string[]) {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  const values: string[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => values.push(line));
  return { child, values };
}

function startConsumers(address: string) {
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), mainClasses['kafka-console-consumer']];
  const fromStart = ['--topic', topic, '--partition', '0', '--offset', 'earliest'];
  const kcat = ['-b', address, '-C', '-t', topic, '-o', 'beginning', '-u', '-q'];
  return [
    startConsumer('java', [
      ...java,
      '--bootstrap-server',
      address,
      ...javaToolSecurity(),
      ...fromStart,
      '--command-property',
      `client.rack=rack-${ofJava}`,
    ]),
    // librdkafka's default isolation level is read_committed.
    startConsumer('kcat', [...kcat, '-X', `client.rack=rack-${ofLibrdkafka}`]),
  ];
}

async function assignRacks(cluster: Cluster) {
  for (const id of [ofJava, ofLibrdkafka]) {
    await cluster.terminate('broker', id, boundMs);
    cluster.restart('broker', id, ['--set', `broker.rack=rack-${id}`]);
  }
  for (const id of [ofJava, ofLibrdkafka]) await cluster.isReady('broker', id, boundMs);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 4, set: settings });
  const metric = async (id: number, name: string, labels = {}) => {
    const { text } = await monitorPage(cluster.monitor('broker', id), '/metrics');
    return valueOf(text, name, labels) ?? 0;
  };
  const address = cluster.listener('broker', leader, 'PLAINTEXT');
  let consumers: ReturnType<typeof startConsumers> = [];
  const expectRead = (...values: string[]) =>
    until(`both consumers to read ${values.join()}`, boundMs, () =>
      consumers.every((each) => each.values.join() === values.join()),
    );
  try {
    await assignRacks(cluster);
    await kafkaTool('kafka-topics', address, '--create', '--topic', topic, '--replica-assignment', '1:2:3:4');
    await produce(address, topic, 'first\n', { settings: ['acks=all'] });
    consumers = startConsumers(address);
    await expectRead('first');

    cluster.signal('broker', paused, 'SIGSTOP');
    await produce(address, topic, 'second\n', { settings: ['acks=1'] });
    for (const id of [ofJava, ofLibrdkafka]) {
      await until(`the uncommitted record on broker ${id}`, boundMs, async () => {
        return (await metric(id, 'kafka_log_log_logendoffset', { topic })) === 2;
      });
    }
    await delay(3_000);
    for (const { values } of consumers) expect(values.join() === 'first', `a consumer read ${values.join()}`);
    cluster.signal('broker', paused, 'SIGCONT');
    await expectRead('first', 'second');

    const sent = await Promise.all(
      [leader, ofJava, ofLibrdkafka, paused].map((id) =>
        metric(id, 'kafka_server_brokertopicmetrics_bytesout_total', { topic }),
      ),
    );
    const report = `bytes that brokers 1 to 4 sent to consumers: ${sent.join(', ')}`;
    expect(sent[0] === 0 && sent[1]! > 0 && sent[2] === sent[1] && sent[3] === 0, report);
    note(report);
  } catch (error) {
    throw withDetails(error, `the consumers read ${JSON.stringify(consumers.map(({ values }) => values))}`);
  } finally {
    for (const { child } of consumers) child.kill('SIGKILL');
    if (cluster.isAlive('broker', paused)) cluster.signal('broker', paused, 'SIGCONT');
    await cluster.stop();
  }
}
