import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildBundles, bundle, run, Running, runWithInput, type ReadyLine } from './dev-process';

const SEED = `
config: { num.partitions: 2 }
topics:
  orders: { messages: [{ value: first, partition: 1 }] }
schemaRegistry:
  subjects: { orders-value: { schema: { type: string } } }
`;

jest.setTimeout(120_000);

describe('a dev cluster with a seed file', () => {
  const data = mkdtempSync(join(tmpdir(), 'milena-seed-'));
  let dev: Running;
  let ready: ReadyLine;

  async function start(): Promise<void> {
    const args = ['--json', '--any-port', '--data', data, '--shims', '0', '--seed', join(data, 'seed.yaml')];
    // These are the variables of an application, and of a container of Kafka.
    const shell = { KAFKA_SASL_USERNAME: 'app', KAFKA_LISTENERS: 'PLAINTEXT://:1' };
    dev = Running.start([process.execPath, bundle('milena'), 'dev', ...args], shell);
    ready = JSON.parse(await dev.firstLine()) as typeof ready;
  }

  const words = (line: string) => ['kafka-tool', '--', ...line.split(' '), '--bootstrap-server', ready.bootstrap];
  const tool = (line: string) => run('milena', ...words(line));

  beforeAll(async () => {
    buildBundles();
    writeFileSync(join(data, 'seed.yaml'), SEED);
    await start();
  });

  afterAll(async () => {
    await dev.stop();
    rmSync(data, { recursive: true });
  });

  it('has the records and schemas when it is ready, and repeats none at its next start', async () => {
    await dev.stop();
    await start();
    const consumed = await run('milena', 'consume', 'orders', '-e', '-f', '%p %v,', '-b', ready.bootstrap);
    const versions: unknown = await (await fetch(`http://${ready.registry}/subjects/orders-value/versions`)).json();
    expect({ records: consumed.stdout, versions }).toEqual({ records: '1 first,', versions: [1] });
  });

  it('is managed with kafka-topics', async () => {
    const create = 'kafka-topics.sh --create --topic t.1 --partitions=1 --config cleanup.policy=compact';
    const outcomes = {
      create: (await tool(create)).code,
      again: (await tool(create)).code,
      ifNotExists: (await tool(`${create} --if-not-exists`)).code,
      list: (await tool('kafka-topics --list --topic t.*,orders')).stdout,
      deleteMissing: (await tool('kafka-topics --delete --topic t')).code,
      delete: (await tool('kafka-topics --delete --topic t.1')).code,
    };
    expect(outcomes).toEqual({
      create: 0,
      again: 1,
      ifNotExists: 0,
      list: 'orders\nt.1\n',
      deleteMissing: 1,
      delete: 0,
    });
  });

  it('carries a record between the console clients, in a topic that they create', async () => {
    const common = '--topic new --property key.separator=:';
    await runWithInput('k:v\n', 'milena', ...words(`kafka-console-producer ${common} --property parse.key=true`));
    const consumer = `kafka-console-consumer ${common} --property print.key=true --from-beginning --max-messages 1`;
    expect(await tool(consumer)).toMatchObject({ code: 0, stdout: 'k:v\n' });
  });

  it.each([
    ['kafka-broker-api-versions', 0, /\(id: 1 rack: null\) -> \(\n\tProduce\(0\): \d+ to \d+,/],
    ['kafka-cluster.sh cluster-id', 0, /^Cluster ID: \S+\n$/],
    ['cub kafka-ready 1 5', 0, /^$/],
    ['cub kafka-ready 2 0.3', 1, /expected 2 brokers, but found 1/],
    ['kafka-topics --list --zookeeper zk:2181', 2, /unsupported option --zookeeper: .*--bootstrap-server/],
    ['kafka-configs --describe', 2, /use milena config/],
  ])('runs %s', async (line, code, output) => {
    const outcome = await tool(line);
    expect(outcome.stdout + outcome.stderr).toMatch(output);
    expect(outcome.code).toBe(code);
  });
});
