import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withCluster } from '@milena/cli-runtime/kafka';
import { createAcls } from '@milena/kafka-protocol';
import { numberedAcl } from '@milena/metadata';
import { endpointText } from '@milena/model';
import { reservePort } from '@milena/platform-node';
import { runCommand } from '../src/run-command';
import { capturing, commandOutcome } from './command-outcome';
import { buildBundles, runWithInput } from './dev-process';
import { CONTROLLER_ID, InProcessCluster } from './in-process-cluster';
import { until } from './until';

jest.setTimeout(120_000);

const dir = mkdtempSync(join(tmpdir(), 'milena-mistakes-'));
const auditLog = join(dir, 'audit.log');
const aliceConfig = join(dir, 'alice.properties');
const cluster = new InProcessCluster({
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
});
const addresses = { admin: '', alice: '', controller: '' };

async function milena(line: string) {
  const run = () => commandOutcome(() => runCommand(line.split(' '), { environment: { HOME: dir } }));
  const { result, text } = await capturing(process.stderr, run);
  return { ...result, stderr: text };
}
const admin = (line: string) => milena(`${line} -b ${addresses.admin}`);
const alice = (line: string) => milena(`${line} -b ${addresses.alice} --command-config ${aliceConfig}`);

async function prepare(line: string): Promise<string> {
  const { stdout, message } = await admin(line);
  if (message !== '') throw new Error(`${line}: ${message}`);
  return stdout;
}

beforeAll(async () => {
  buildBundles();
  addresses.controller = endpointText(await cluster.startController());
  addresses.admin = `127.0.0.1:${await reservePort()}`;
  addresses.alice = `127.0.0.1:${await reservePort()}`;
  await cluster.startBroker(1, 'PLAINTEXT', {
    listeners: `PLAINTEXT://${addresses.admin},SASL_PLAINTEXT://${addresses.alice}`,
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'audit.log.file': auditLog,
  });
  const password = (await prepare('user set alice')).trim();
  const jaas = `org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="${password}";`;
  writeFileSync(
    aliceConfig,
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${jaas}\n`,
  );
  await prepare('topic create orders --config retention.ms=60000');
  for (const group of ['billing', 'unused']) await prepare(`group reset-offsets ${group} orders --to start`);
});
afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true });
});

describe('a mistake that Kafka accepts', () => {
  it.each([
    ['acl allow bob READ topic *.eu', 'matches no topic'],
    ['acl deny user:bob READ topic orders', 'use bob'],
    ['acl allow bob READ,WRITE group billing', 'WRITE does not apply to the resource type GROUP'],
    ['acl deny bob READ topic orders --host app.example.com', 'must be an IP address'],
    ['user set User:bob', 'use bob'],
    ['config set broker default num.partitons=3', 'did you mean num.partitions?'],
    ['config set broker 1 --delete log.retention.mss', 'did you mean log.retention.ms?'],
    ['config set topic orders --delete retension.ms', 'did you mean retention.ms?'],
    ['config set broker 9 log.retention.ms=1', 'no such live broker'],
    ['topic create _schemas --config confluent.value.schema.validation=true', 'block all registrations'],
    ['config set topic _schemas confluent.key.schema.validation=TRUE', 'block all registrations'],
  ])('fails: %s', async (line, message) => {
    expect(await admin(line)).toMatchObject({ stdout: '', message: expect.stringContaining(message) as string });
  });

  it.each([
    ['group reset-offsets biling orders --to start --dry-run', "group 'biling' was not found"],
    ['config set group biling consumer.session.timeout.ms=50000', "group 'biling' was not found"],
    ['config set topic orders --delete segment.ms', 'segment.ms is not set'],
    ['config set broker default --delete log.retention.ms', 'log.retention.ms is not set'],
    ['config set topic orders min.insync.replicas=2 --dry-run', 'exceeds the replication factor'],
    ['topic create thin --config min.insync.replicas=2', 'exceeds the replication factor'],
    ['acl allow bob READ group a*b', 'not a wildcard'],
    ['acl remove bob READ,DELETE group a*b', 'no such ACL for DELETE'],
  ])('causes a warning: %s', async (line, warning) => {
    expect(await admin(line)).toMatchObject({ code: 0, stderr: expect.stringContaining(warning) as string });
  });

  it.each([
    'group reset-offsets billing orders --to start',
    'config set group billing consumer.session.timeout.ms=50000',
    'config set group billing --delete consumer.session.timeout.ms',
    'config set topic orders min.insync.replicas=1 --delete retention.ms',
    'config set broker 1 log.retention.ms=1000000',
    'config set broker 1 --delete log.retention.ms',
    'config set broker default log.retention.ms=1000000',
    'config set broker default --delete log.retention.ms',
  ])('is not suspected in: %s', async (line) => {
    expect(await admin(line)).toMatchObject({ code: 0, stderr: '' });
  });

  it('is not listed as a prefix, and can be removed, if a Kafka client made it', async () => {
    const acl = numberedAcl({
      resourceType: 'TOPIC',
      resourceName: 'pay*',
      patternType: 'LITERAL',
      principal: 'User:bob',
      host: '*',
      operation: 'READ',
      permissionType: 'DENY',
    });
    await withCluster({ bootstrapServer: addresses.admin }, ({ any }) => any.request(createAcls, { creations: [acl] }));
    expect(await prepare('acl list')).toContain('pay* (a literal name, not a prefix)');
    await prepare('acl remove bob READ topic pay*');
    expect(await prepare('acl list')).not.toContain('pay*');
  });
});

it.each(['admin', 'controller'] as const)('changes a dedicated controller through the %s address', async (name) => {
  const node = `broker ${CONTROLLER_ID}`;
  const limit = `${500 + name.length}`;
  const at = `-b ${addresses[name]}`;
  expect(await milena(`config set ${node} max.connections=${limit} ${at}`)).toMatchObject({ message: '' });
  await until(async () => (await milena(`config get ${node} max.connections ${at}`)).stdout.includes(limit));
});

it('lists and describes topics without an audited denial', async () => {
  // The health of an under-replicated topic depends on its configs and on the reassignments.
  await cluster.startBroker(2, 'PLAINTEXT');
  await prepare('topic create weak --replication-factor 2');
  await cluster.stopLast();
  await prepare('acl allow alice DESCRIBE topic weak');
  await until(async () => (await alice('topic list')).stdout.includes('1 under-replicated'));
  expect((await alice('topic describe weak')).stdout).toContain('weak');
  await prepare('acl remove alice DESCRIBE topic weak');
  await prepare('topic delete weak');
  await alice('acl list');
  const denials = () => readFileSync(auditLog, 'utf8').match(/^.*"denied".*$/gm) ?? [];
  await until(() => denials().some((line) => line.includes('DescribeAcls')));
  expect(denials()).toHaveLength(1);
});

describe('a denied command', () => {
  it.each([
    ['topic create new', ['CREATE on topic new']],
    ['topic describe orders', ['DESCRIBE on topic orders']],
    ['topic add-partitions new --total 2', ['ALTER on topic new']],
    ['topic delete new', ['DELETE on topic new']],
    ['topic reassignments', ['DESCRIBE on the cluster']],
    ['topic reassign orders 0=1', ['ALTER on the cluster']],
    ['topic elect-leader orders', ['DESCRIBE on topic orders', 'ALTER on the cluster']],
    ['group describe billing', ['DESCRIBE on group billing']],
    ['group reset-offsets billing orders --to start', ['READ on topic orders', 'READ on group billing']],
    ['group delete-offsets billing orders', ['READ on topic orders', 'DELETE on group billing']],
    ['consume orders --group readers --exit', ['READ on topic orders', 'READ on group readers']],
    ['group delete unused', ['DELETE on group unused']],
    ['config get topic orders', ['DESCRIBE_CONFIGS on topic orders']],
    ['config set group jobs share.auto.offset.reset=earliest', ['ALTER_CONFIGS on group jobs']],
    ['config set broker 1 log.retention.ms=1000000', ['ALTER_CONFIGS on the cluster']],
    ['user set carol', ['ALTER on the cluster']],
    ['acl allow carol READ topic orders', ['ALTER on the cluster']],
    ['quorum describe', ['DESCRIBE on the cluster']],
  ])('%s names the ACLs that let it succeed', async (line, needs) => {
    const acls = needs.map((need) => `alice ${need.replace(/ on( the)?/, '')}`);
    try {
      for (const [index, need] of needs.entries()) {
        expect((await alice(line)).message).toMatch(new RegExp(`; the command needs ${need}$`));
        await prepare(`acl allow ${acls[index]}`);
      }
      expect(await alice(line)).toMatchObject({ message: '' });
    } finally {
      for (const acl of acls) await admin(`acl remove ${acl}`);
    }
  });

  it('escapes control characters in an error', async () => {
    const connection = ['-b', addresses.alice, '--command-config', aliceConfig];
    const { stderr } = await runWithInput('', 'milena', 'group', 'describe', 'a\x1b[2J', ...connection);
    expect(stderr).toContain('a\\x1b[2J');
    expect(stderr).not.toContain('\x1b');
  });

  it('names WRITE on the topic if a reader may not get a producer id', async () => {
    await prepare('acl allow alice READ topic orders');
    try {
      const connection = ['-b', addresses.alice, '--command-config', aliceConfig];
      const { stderr } = await runWithInput('record\n', 'milena', 'produce', 'orders', ...connection);
      expect(stderr).toMatch(/CLUSTER_AUTHORIZATION_FAILED.*; the command needs WRITE on topic orders\n$/);
    } finally {
      await admin('acl remove alice READ topic orders');
    }
  });

  it.each([
    'quorum add-controller 7',
    'quorum replace-controller 7',
    'quorum remove-controller --controller-id 7 --controller-directory-id uferH3LvQsaQVA1djHVGFg',
  ])('%s names ALTER on the cluster', async (line) => {
    expect((await alice(line)).message).toMatch(/; the command needs ALTER on the cluster$/);
  });

  it('does not reveal whether its resource exists', async () => {
    const messageOf = async (name: string) => (await alice(`topic delete ${name}`)).message.replaceAll(name, '');
    expect(await messageOf('missing')).toBe(await messageOf('orders'));
  });
});
