import { NO_NODE, ZERO_UUID } from '@milena/model';
import type { QuorumState, RaftEffects } from '@milena/raft';
import { createEffectQueue } from './effect-queue';

const state = (leaderEpoch: number): QuorumState => ({
  leaderId: NO_NODE,
  leaderEpoch,
  votedId: NO_NODE,
  votedDirectoryId: ZERO_UUID,
});

/** Builds effects that are identified by the request id of their response. */
function effects(id: number, persist?: QuorumState): RaftEffects {
  const response = { type: 'vote' as const, error: 'NONE' as const, epoch: 1, leaderId: NO_NODE, voteGranted: true };
  return {
    persist,
    flush: undefined,
    requests: [],
    responses: [{ requestId: id, response }],
    highWatermark: undefined,
    installSnapshot: undefined,
    leadership: undefined,
    stopped: false,
    nextTickMs: undefined,
  };
}

function setUp() {
  const log: string[] = [];
  const writes: { resolve(): void; reject(error: Error): void }[] = [];
  const send = (what: string, { responses }: RaftEffects): void => {
    for (const { requestId } of responses) log.push(`${what} ${requestId}`);
  };
  const queue = createEffectQueue({
    persist: ({ leaderEpoch }) => {
      log.push(`write ${leaderEpoch}`);
      return new Promise((resolve, reject) => writes.push({ resolve, reject }));
    },
    carryOut: (each) => send('do', each),
    onFatal: (error) => log.push(`fatal ${String(error)}`),
  });
  const settle = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));
  return { log, writes, queue, settle };
}

it('immediately carries out effects that need no write', () => {
  const { queue, log } = setUp();
  queue.push(effects(1));
  queue.push(effects(2));
  expect(log).toEqual(['do 1', 'do 2']);
});

it('holds back effects, and all later ones, until their state is durable', async () => {
  const { queue, log, writes, settle } = setUp();
  queue.push(effects(1, state(5)));
  queue.push(effects(2));
  await settle();
  expect(log).toEqual(['write 5']);
  writes[0]!.resolve();
  await settle();
  expect(log).toEqual(['write 5', 'do 1', 'do 2']);
});

it('writes only the last of the states that accumulated during a write', async () => {
  const { queue, log, writes, settle } = setUp();
  queue.push(effects(1, state(5)));
  queue.push(effects(2, state(6)));
  queue.push(effects(3, state(7)));
  queue.push(effects(4));
  writes[0]!.resolve();
  await settle();
  expect(log).toEqual(['write 5', 'do 1', 'write 7']);
  writes[1]!.resolve();
  await settle();
  expect(log.slice(3)).toEqual(['do 2', 'do 3', 'do 4']);
});

it('stops after a failed write, and reports it once', async () => {
  const { queue, log, writes, settle } = setUp();
  queue.push(effects(1, state(5)));
  queue.push(effects(2));
  writes[0]!.reject(new Error('EIO'));
  await settle();
  queue.push(effects(3, state(6)));
  await settle();
  expect(log).toEqual(['write 5', 'fatal Error: EIO']);
});

it('preserves the order when carrying out effects produces new ones', () => {
  const log: number[] = [];
  const queue = createEffectQueue({
    persist: () => Promise.resolve(),
    carryOut({ responses }) {
      const id = responses[0]!.requestId;
      if (id === 1) queue.push(effects(2));
      log.push(id);
    },
    onFatal: () => {},
  });
  queue.push(effects(1));
  expect(log).toEqual([1, 2]);
});
