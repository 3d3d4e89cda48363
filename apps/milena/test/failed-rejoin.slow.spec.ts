import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withCluster, type KafkaClient } from '@milena/cli-runtime/kafka';
import { describeGroups, joinGroup, leaveGroup } from '@milena/kafka-protocol';
import { buildBundles, run, runWithInput, startDev, type Running } from './dev-process';
import { until } from './until';

jest.setTimeout(60_000);

const ONE_BROKER = [
  '--gateways',
  '0',
  '--shims',
  '0',
  '--registries',
  '0',
  '--set',
  'group.initial.rebalance.delay.ms=0',
];

/** Replaces the members of a stable group with one of another protocol type. Returns whether that succeeded. */
async function replaceMembers(coordinator: KafkaClient, groupId: string): Promise<boolean> {
  const described = await coordinator.request(describeGroups, { groups: [groupId] });
  const [group] = described.groups;
  if (group?.groupState !== 'Stable') return false;
  await coordinator.request(leaveGroup, { groupId, members: group.members.map(({ memberId }) => ({ memberId })) });
  const protocols = [{ name: 'default', metadata: Buffer.alloc(0) }];
  const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
  const request = { groupId, memberId: '', ...timeouts, protocolType: 'connect', protocols };
  // From version 4 on, a new member needs two requests to join.
  return (await coordinator.request(joinGroup, request, { versionMax: 3 })).errorCode === 0;
}

describe('milena consume --group', () => {
  let dir: string;
  let dev: Running;
  let bootstrapServer: string;
  beforeAll(async () => {
    buildBundles();
    dir = mkdtempSync(join(tmpdir(), 'milena-rejoin-'));
    const started = await startDev(dir, ...ONE_BROKER);
    [dev, bootstrapServer] = [started.dev, started.ready.bootstrap];
  });
  afterAll(async () => {
    await dev.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  // A consumer that has printed a record sends its first commit before its first heartbeat.
  it.each([
    ['heartbeat', ''],
    ['commit', 'one\n'],
  ])('exits with a one-line error if it fails to rejoin the group after a rejected %s', async (name, records) => {
    await run('milena', 'topic', 'create', name, '-b', bootstrapServer);
    await runWithInput(records, 'milena', 'produce', name, '-b', bootstrapServer);
    const finished = run('milena', 'consume', name, '--group', name, '-b', bootstrapServer);
    const { code, stderr } = await withCluster({ bootstrapServer }, async ({ any }) => {
      await until(() => replaceMembers(any, name), 30_000);
      // The connection must stay open, because the coordinator removes a member that disconnects.
      return finished;
    });
    expect(stderr).toMatch(new RegExp(`^milena: topic ${name}: INCONSISTENT_GROUP_PROTOCOL: .*\\n$`));
    expect(code).toBe(1);
  });
});
