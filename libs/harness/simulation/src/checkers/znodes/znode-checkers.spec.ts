import { emptyImage, type MetadataRecord, type ZnodeTransactionRecord } from '@milena/metadata';
import { encodeReply, type Reply, type ZnodeStat } from '@milena/zookeeper';
import { readServerPacket } from '@milena/zookeeper/testing';
import type { ZookeeperReply } from '../../clients/zookeeper-connection';
import { createWorld, type World } from '../../world';
import type { CommittedObserver } from '../reference-metadata';
import { ClientView } from './client-view';
import { createZnodeCheckers, type ZnodeCheckers } from './znode-checkers';

type Change = ZnodeTransactionRecord['changes'][number];

const SESSION = 0;
const NO_STAT: ZnodeStat = {
  czxid: 0,
  mzxid: 0,
  pzxid: 0,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: 0n,
  dataLength: 0,
  numChildren: 0,
};

/** A fixture: a log whose first record opens a client's session, and the checkers of that client. */
class Fixture {
  readonly world: World = createWorld(1);
  readonly checkers: ZnodeCheckers;
  readonly ann: ClientView;
  #observe: CommittedObserver = () => undefined;
  #zxid = 0;

  constructor() {
    this.checkers = createZnodeCheckers(this.world, { watch: (observer) => (this.#observe = observer) });
    this.ann = new ClientView(this.world, this.checkers.history, 'ann');
    this.commit({ type: 'ZookeeperSessionRecord', timeoutMs: 3_000, attachment: 1 });
  }

  /** Commits a record and returns its zxid. */
  commit(record: MetadataRecord): number {
    const provenance = { ...emptyImage.provenance, offset: this.#zxid as never };
    this.#observe([record], { ...emptyImage, provenance } as never);
    return (this.#zxid += 1);
  }

  change(...changes: readonly Change[]): number {
    return this.commit({ type: 'ZnodeTransactionRecord', timeMs: 0, changes });
  }

  make(path: string, data = 'ann:1', sessionId?: number): number {
    const lifetime = sessionId === undefined ? {} : { sessionId };
    return this.change({ kind: 'create', path, data: Buffer.from(data), acl: [], lifetime });
  }

  end(): number {
    return this.commit({ type: 'EndZookeeperSessionRecord', sessionId: SESSION });
  }

  get verdict(): string | undefined {
    return this.world.violation?.invariant.slice(0, 2);
  }
}

function reply(zxid: number, body: Reply): ZookeeperReply {
  return readServerPacket(encodeReply({ xid: 1, zxid }, body)) as ZookeeperReply;
}

function stat(czxid: number, changes: Partial<ZnodeStat> = {}): Reply {
  return { kind: 'stat', stat: { ...NO_STAT, czxid, mzxid: czxid, ...changes } };
}

const NO_NODE: Reply = { kind: 'error', error: 'NoNode' };
const create = { kind: 'create', path: '/a', data: 'ann:1', isNumbered: false } as const;
const exists = { of: 'existence', path: '/a', watch: true } as const;

/** Test scenarios, each with the invariant that it violates, if any. */
const SCENARIOS: readonly (readonly [
  name: string,
  verdict: string | undefined,
  scenario: (fixture: Fixture) => void,
])[] = [
  [
    'a write is acknowledged after it took effect',
    undefined,
    (fixture) => fixture.ann.written(create, 1, reply(fixture.make('/a'), { kind: 'path', path: '/a' })),
  ],
  [
    'a write is acknowledged with the zxid of another write',
    'Z1',
    (fixture) => fixture.ann.written(create, 1, reply(fixture.make('/a', 'bob:1'), { kind: 'path', path: '/a' })),
  ],
  [
    'a write is rejected for a false reason',
    'Z1',
    (fixture) => fixture.ann.written(create, 1, reply(1, { kind: 'error', error: 'NodeExists' })),
  ],
  [
    'a write succeeds despite a version mismatch',
    'Z1',
    (fixture) => {
      const committed = fixture.make('/a');
      const zxid = fixture.change({ kind: 'data', path: '/a', data: Buffer.from('ann:2') });
      fixture.ann.written({ kind: 'set', path: '/a', data: 'ann:2', version: 7 }, committed, reply(zxid, stat(zxid)));
    },
  ],
  [
    'a write takes effect twice',
    'Z2',
    (fixture) => {
      fixture.make('/a');
      fixture.change({ kind: 'data', path: '/a', data: Buffer.from('ann:1') });
    },
  ],
  [
    'a read shows what is there',
    undefined,
    (fixture) => fixture.ann.read(exists, 0, reply(fixture.make('/a'), stat(2))),
  ],
  ['a read shows what is not there', 'Z3', (fixture) => fixture.ann.read(exists, 0, reply(1, stat(1)))],
  [
    'a read is older than one before it',
    'Z3',
    (fixture) => {
      fixture.ann.read(exists, 0, reply(fixture.make('/b'), NO_NODE));
      fixture.ann.read(exists, 0, reply(1, NO_NODE));
    },
  ],
  [
    'a read after a sync is older than the sync',
    'Z3',
    (fixture) => fixture.ann.read(exists, fixture.make('/b'), reply(1, NO_NODE)),
  ],
  [
    'an ephemeral znode is created for an ended session',
    'Z4',
    (fixture) => {
      fixture.end();
      fixture.make('/a', 'ann:1', SESSION);
    },
  ],
  [
    'an ephemeral znode is seen after the end of its session',
    'Z3',
    (fixture) => {
      const made = fixture.make('/a', 'ann:1', SESSION);
      fixture.ann.read(exists, 0, reply(fixture.end(), stat(made)));
    },
  ],
  [
    'a session ends while its client is connected',
    'Z4',
    (fixture) => {
      fixture.checkers.sessionExpiry.packetReceived(SESSION, 0, 3_000);
      fixture.end();
    },
  ],
  [
    'a session ends that its client closed',
    undefined,
    (fixture) => {
      fixture.checkers.sessionExpiry.packetReceived(SESSION, 0, 3_000);
      fixture.checkers.sessionExpiry.leaves(SESSION);
      fixture.end();
    },
  ],
  [
    'a live session is reported as expired',
    'Z4',
    (fixture) => fixture.checkers.sessionExpiry.checkReportedExpiry(SESSION),
  ],
  [
    'a watch fires once, before the change is seen',
    undefined,
    (fixture) => {
      fixture.ann.read(exists, 0, reply(1, NO_NODE));
      const zxid = fixture.make('/a');
      fixture.ann.watches.checkEvent({ type: 'NodeCreated', path: '/a' });
      fixture.ann.read({ ...exists, watch: false }, 0, reply(zxid, stat(zxid)));
    },
  ],
  [
    'a watch does not fire before the change is seen',
    'Z5',
    (fixture) => {
      fixture.ann.read(exists, 0, reply(1, NO_NODE));
      fixture.ann.sees({ zxid: fixture.make('/a') });
    },
  ],
  [
    'a watch fires twice',
    'Z5',
    (fixture) => {
      fixture.ann.read(exists, 0, reply(1, NO_NODE));
      fixture.make('/a');
      fixture.ann.watches.checkEvent({ type: 'NodeCreated', path: '/a' });
      fixture.ann.watches.checkEvent({ type: 'NodeCreated', path: '/a' });
    },
  ],
  [
    'a restored watch does not fire for a znode that was created and deleted',
    undefined,
    (fixture) => {
      fixture.ann.read(exists, 0, reply(1, NO_NODE));
      fixture.make('/a');
      const zxid = fixture.change({ kind: 'delete', path: '/a' });
      fixture.ann.watches.catchUp();
      fixture.ann.watches.caughtUp(zxid);
      fixture.ann.sees({ zxid });
    },
  ],
  [
    'a restored watch does not fire for a znode that was created',
    'Z5',
    (fixture) => {
      fixture.ann.read(exists, 0, reply(1, NO_NODE));
      const zxid = fixture.make('/a');
      fixture.ann.watches.catchUp();
      fixture.ann.watches.caughtUp(zxid);
      fixture.ann.sees({ zxid });
    },
  ],
  [
    'a sequence number is reused',
    'Z7',
    (fixture) => {
      fixture.make('/a/n-0000000003', 'ann:1');
      fixture.change({ kind: 'delete', path: '/a/n-0000000003' });
      fixture.make('/a/n-0000000003', 'ann:2');
    },
  ],
  [
    'sequence numbers restart under a re-created parent',
    undefined,
    (fixture) => {
      fixture.make('/a/n-0000000003', 'ann:1');
      fixture.change({ kind: 'delete', path: '/a/n-0000000003' }, { kind: 'delete', path: '/a' });
      fixture.make('/a/n-0000000000', 'ann:2');
    },
  ],
];

it.each(SCENARIOS)('%s: %s', (_name, verdict, scenario) => {
  const fixture = new Fixture();
  scenario(fixture);
  expect(fixture.verdict).toBe(verdict);
});
