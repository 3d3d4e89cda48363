import { createSnapshotDelta, decodeMetadataRecord, emptyImage, encodedRecords } from '@milena/metadata';
import { SWEEP_STEP } from '../partitions/partition-sweep';
import { clusterWith } from '../testing/partition-fixture';
import { idNamed, REQUEST_DEFAULTS } from '../testing/scenario';
import { BalanceExecutor } from './balance-executor';
import { INTERRUPTED } from './balance-plan';
import { startBalance } from './start-balance';

const MOVES = 4_500;

/** A cluster with the first batch of a plan that needs three, and a function that repeats the request. */
function largePlan(to: (partition: number) => readonly number[]) {
  const { scenario, topicId } = clusterWith(Array.from({ length: MOVES }, () => ({})));
  scenario.start(4);
  const moves = Array.from({ length: MOVES }, (_, partition) => ({
    topicId,
    partition,
    from: [1, 2, 3],
    to: to(partition),
    bytes: 2,
  }));
  const limits = { concurrentMovesMax: 5, throttleBytesPerSecond: 7 };
  const executor = new BalanceExecutor();
  const request = () => {
    const context = { defaults: scenario.defaults, wallMs: 1 };
    const decision = startBalance(
      scenario.image,
      { ...REQUEST_DEFAULTS, ...limits, balanceId: idNamed('b'), moves },
      context,
    );
    if (decision.plan !== undefined) executor.adopt(decision.plan);
    return scenario.commit(decision).result;
  };
  const step = (by = executor) => {
    scenario.append(
      by.step(scenario.image, {
        defaults: scenario.defaults,
        nowMs: 0,
        wallMs: 1,
        sizes: undefined,
        fullBrokerIds: [],
        newId: () => idNamed('c'),
      }),
    );
    expect(scenario.lastRecords.length).toBeLessThanOrEqual(SWEEP_STEP.recordsMax + 1);
  };
  request();
  return { scenario, step, request };
}

describe('a plan of several batches', () => {
  it('runs only once it is complete, and a waiting move does not starve the others', () => {
    const { scenario, step } = largePlan((partition) => (partition % 2 === 0 ? [4, 2, 3] : [2, 1, 3]));
    scenario.fence(4);
    step();
    expect(scenario.image.balance?.state).toBe('PREPARING');
    for (let count = 0; count < 12; count++) step();
    expect(scenario.image.balance).toMatchObject({
      state: 'RUNNING',
      completedMoves: MOVES / 2,
      completedBytes: MOVES,
    });
    expect(scenario.image.balance?.detail).toContain('waits for broker 4');
  });

  it('is cancelled by the next controller if it is incomplete, and starts when the request is repeated', () => {
    const { scenario, step, request } = largePlan(() => [4, 2, 3]);
    step(new BalanceExecutor());
    expect(scenario.image.balance).toMatchObject({ state: 'CANCELLED', detail: INTERRUPTED });
    expect(scenario.image.pendingMoves.size).toBe(0);
    expect(request().ok).toBe(true);
    expect(scenario.image.balance?.state).toBe('PREPARING');
  });

  it('survives a snapshot', () => {
    const { scenario, step } = largePlan(() => [4, 2, 3]);
    for (let count = 0; count < 3; count++) step();
    const delta = createSnapshotDelta(emptyImage, scenario.image.provenance);
    for (const bytes of encodedRecords(scenario.image)) delta.load(decodeMetadataRecord(Buffer.from(bytes)));
    const loaded = delta.apply();
    expect(loaded.balance).toEqual(scenario.image.balance);
    expect([loaded.startedMoves.size, loaded.pendingMoves.size]).toEqual([5, MOVES - 5]);
    expect(loaded.startedMoves.toObject()).toEqual(scenario.image.startedMoves.toObject());
  });
});

describe('a started move that cannot continue', () => {
  /** Fills all slots with moves from broker 1 to 3. Twice as many moves from broker 2 to 4 are pending. */
  function started(concurrentMovesMax: number) {
    const sources = [1, 2, 2].flatMap((id) => Array<number>(concurrentMovesMax).fill(id));
    const { scenario, topicId } = clusterWith(sources.map((id) => ({ replicas: [id], isr: [id], leader: id })));
    scenario.start(4);
    const moves = sources.map((id, partition) => ({ topicId, partition, from: [id], to: [id + 2], bytes: 0 }));
    const request = {
      ...REQUEST_DEFAULTS,
      concurrentMovesMax,
      throttleBytesPerSecond: 0,
      balanceId: idNamed('b'),
      moves,
    };
    const context = {
      defaults: scenario.defaults,
      nowMs: 0,
      wallMs: 1,
      sizes: undefined,
      fullBrokerIds: [],
      newId: () => idNamed('c'),
    };
    scenario.commit(startBalance(scenario.image, request, context));
    const executor = new BalanceExecutor();
    const run = (): number => {
      for (let count = 0; count < 5; count++) scenario.append(executor.step(scenario.image, context));
      return scenario.image.startedMoves.size;
    };
    scenario.fence(2);
    expect(run()).toBe(concurrentMovesMax);
    scenario.heartbeat(2);
    return { scenario, run };
  }

  it.each([
    ['its partition is offline', 1],
    ['the broker of its new replica is down', 3],
  ])('leaves its slot to another move while %s', (_name, downId) => {
    const { scenario, run } = started(2);
    expect(run()).toBe(2);
    scenario.fence(downId);
    expect(run()).toBe(4);
    scenario.heartbeat(downId);
    scenario.proposeIsr('t', 0, [1, 3]);
    expect(run()).toBe(3);
  });

  it('still counts towards the upper bound of all moves in flight', () => {
    const { scenario, run } = started(600);
    scenario.fence(3);
    expect(run()).toBe(1_000);
  });
});
