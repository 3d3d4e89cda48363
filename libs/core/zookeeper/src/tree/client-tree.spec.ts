import type { MetadataRecord, ZnodeEvent } from '@milena/metadata';
import { ZERO_UUID } from '@milena/model';
import { clientSessionId } from '../sessions/session-id';
import { LogWriter } from '../testing/log-writer';
import { ClientTree } from './client-tree';
import { znodeStat } from './znode';

const OPTIONS = { clusterId: 'c', hiddenListener: 'INTERNAL' };
const ACL = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

function create(path: string, sessionId?: number): MetadataRecord {
  const lifetime = sessionId === undefined ? {} : { sessionId };
  const change = { kind: 'create', path, data: Buffer.from(path), acl: ACL, lifetime } as const;
  return { type: 'ZnodeTransactionRecord', timeMs: 7, changes: [change] };
}

const BROKER: MetadataRecord = {
  type: 'RegisterBrokerRecord',
  brokerId: 1,
  incarnationId: ZERO_UUID,
  listeners: [],
  features: [],
  logDirectories: [],
  fenced: false,
  inControlledShutdown: false,
};

function countBelow(tree: ClientTree, path: string): number {
  const names = tree.find(path)!.childNames();
  return names.reduce((sum, name) => sum + 1 + countBelow(tree, path === '/' ? `/${name}` : `${path}/${name}`), 0);
}

describe('the tree that clients see', () => {
  it('contains and counts both client-created and projected znodes', () => {
    const log = new LogWriter();
    const tree = new ClientTree(OPTIONS);
    tree.applyLeaderChange(log.leaderChange(1));
    tree.apply(log.batch([{ type: 'ZookeeperSessionRecord', timeoutMs: 1, attachment: 1 }, BROKER]));
    const events: ZnodeEvent[] = [];
    const batch = log.batch([create('/app'), create('/app/lock', 1), create('/zookeeper/quota/app')]);
    tree.apply(batch, (event) => {
      expect(tree.find(event.path)).toBeDefined();
      events.push(event);
    });
    expect(events.map(({ path }) => path)).toEqual(['/app', '/app/lock', '/zookeeper/quota/app']);
    expect(tree.find('/')?.childNames()).toEqual(expect.arrayContaining(['app', 'brokers', 'consumers', 'controller']));
    expect(tree.find('/zookeeper')?.childNames()).toEqual(['config', 'quota']);
    for (const path of ['/', '/zookeeper', '/app']) {
      const znode = tree.find(path)!;
      expect([znode.childCount, znode.descendantCount]).toEqual([znode.childNames().length, countBelow(tree, path)]);
    }
    expect(tree.znodeCount).toBe(1 + countBelow(tree, '/'));
    expect(tree.ephemeralCount).toBe(2);
    expect([...tree.ephemerals()].map(({ paths }) => paths)).toEqual([['/brokers/ids/1'], ['/app/lock']]);
    const owner = clientSessionId(1);
    expect(znodeStat(tree.find('/app/lock')!)).toMatchObject({ ephemeralOwner: owner, dataLength: 9, ctimeMs: 7 });
    expect(tree.find('/')?.history.pzxid).toBe(tree.find('/app')?.history.created.zxid);
  });
});
