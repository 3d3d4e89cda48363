import { configChange, resourceOf } from '../testing/config-commands';
import { Scenario } from '../testing/scenario';
import { FastFencing, type FencingHeartbeat } from './fast-fencing';

const TICK_MS = 100;

/** @param machines the machine id of each broker, one letter each; by default no broker has one */
function setUp(brokers = 3, defaults = { minInsyncReplicas: 1 }, machines = '') {
  const scenario = new Scenario(defaults);
  const ids = Array.from({ length: brokers }, (_, index) => index + 1);
  for (const id of ids) scenario.start(id, machines === '' ? {} : { machine: machines.charAt(id - 1) });
  const options = { timeoutMs: 2_000, backoffMs: 60_000, tickMs: TICK_MS, startOffset: 0, defaults };
  const fencing = new FastFencing(options, 0);
  let sequence = 0;
  /** What the heartbeats of a broker say, if it is not the usual. */
  const unusual = new Map<number, Partial<FencingHeartbeat>>();
  const heartbeat = (id: number, fields = unusual.get(id)) => {
    const metadataOffset = scenario.image.provenance.offset;
    const usual = { sequence: ++sequence, hasConsented: true, metadataOffset, minInsyncReplicas: 1 };
    fencing.heartbeat(scenario.image.broker(id)!, { ...usual, ...fields }, scenario.nowMs);
  };
  const loseConnection = (id: number) => fencing.connectionLost(scenario.image.broker(id)!, scenario.nowMs);
  /** Runs the controller while all but the `silent` brokers send heartbeats. Returns the brokers to fence. */
  const run = (durationMs: number, ...silent: number[]) => {
    const taken: number[] = [];
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += TICK_MS) {
      fencing.tick((scenario.nowMs += TICK_MS));
      for (const id of ids) if (!silent.includes(id)) heartbeat(id);
      taken.push(...fencing.takeSilentBrokers(scenario.image).map(({ broker }) => broker.id));
    }
    return taken;
  };
  const createPartition = (replicas: number[]) =>
    scenario.createTopics([
      { name: 'orders', partitions: -1, replicationFactor: -1, assignments: [{ partition: 0, brokerIds: replicas }] },
    ]);
  run(TICK_MS);
  return { scenario, fencing, unusual, heartbeat, loseConnection, run, createPartition };
}

describe('fast fencing', () => {
  it('takes a silent broker after the timeout, and not again during the backoff', () => {
    const { run } = setUp();
    expect([run(1_900, 1), run(100, 1)]).toEqual([[], [1]]);
    run(1_000);
    expect([run(58_900, 1), run(100, 1)]).toEqual([[], [1]]);
  });

  it('gives a broker three times the longest recent gap between its heartbeats, and the others the usual timeout', () => {
    const { run } = setUp(5);
    for (const gapMs of [1_500, 1_000]) {
      run(gapMs - TICK_MS, 1);
      run(TICK_MS);
    }
    expect([run(1_900, 1, 2), run(100, 1, 2), run(2_400, 1), run(100, 1)]).toEqual([[], [2], [], [1]]);
  });

  it('forgets each gap after the backoff', () => {
    const { run } = setUp();
    run(1_800, 1);
    run(30_000);
    run(900, 1);
    run(30_000);
    expect([run(2_900, 1), run(100, 1)]).toEqual([[], [1]]);
  });

  it('does not extend the wait for a broker with late heartbeats that loses its connection', () => {
    const { run, loseConnection } = setUp();
    run(1_500, 1);
    run(TICK_MS);
    loseConnection(1);
    expect(run(200, 1)).toEqual([1]);
  });

  it('does not count a pause of the controller as silence', () => {
    const { scenario, run } = setUp();
    scenario.nowMs += 8_000;
    expect([run(1_800, 1), run(100, 1)]).toEqual([[], [1]]);
  });

  it('ignores a consent that arrives after its withdrawal', () => {
    const { heartbeat, run } = setUp();
    heartbeat(1, { sequence: 101, hasConsented: false });
    heartbeat(1, { sequence: 100, hasConsented: true });
    expect(run(8_000, 1)).toEqual([]);
  });

  it('does not apply the consent of a registration to the next one', () => {
    const { scenario, run } = setUp();
    scenario.fence(1);
    scenario.start(1);
    expect(run(8_000, 1)).toEqual([]);
  });

  it('takes no broker while most are silent', () => {
    expect(setUp(5).run(8_000, 1, 2, 3)).toEqual([]);
    expect(setUp(5).run(8_000, 1, 2)).toEqual([1, 2]);
  });

  it('gives every broker a full timeout after most were silent', () => {
    const { run } = setUp();
    expect([run(4_000, 1, 2, 3), run(1_900, 3), run(100, 3)]).toEqual([[], [], [3]]);
  });

  it('spares the brokers of an ISR that has no responsive member', () => {
    const { run, createPartition } = setUp(7);
    createPartition([1, 2]);
    expect(run(8_000, 1, 2, 3)).toEqual([3]);
  });

  it.each([
    { replicas: [1], hung: [] },
    { replicas: [1, 2], hung: [] },
    { replicas: [1, 2, 3], hung: [1] },
  ])('leaves no ISR with fewer than two members: replicas $replicas', ({ replicas, hung }) => {
    const { run, createPartition } = setUp();
    createPartition(replicas);
    expect(run(8_000, 1)).toEqual(hung);
  });
});

describe('fast fencing leaves min.insync.replicas members in every ISR', () => {
  const SIZES = [
    { replicas: [1, 2, 3], hung: [] },
    { replicas: [1, 2, 3, 4], hung: [1] },
  ];

  it.each(SIZES)('if the topic sets it: replicas $replicas', ({ replicas, hung }) => {
    const { scenario, run, createPartition } = setUp(4);
    createPartition(replicas);
    scenario.alterConfigs(resourceOf('topic:orders'), [configChange('min.insync.replicas=3')]);
    expect(run(8_000, 1)).toEqual(hung);
  });

  it.each(SIZES)('if the controller sets it: replicas $replicas', ({ replicas, hung }) => {
    const { run, createPartition } = setUp(4, { minInsyncReplicas: 3 });
    createPartition(replicas);
    expect(run(8_000, 1)).toEqual(hung);
  });

  it.each(SIZES)('if only a broker sets it: replicas $replicas', ({ replicas, hung }) => {
    const { unusual, run, createPartition } = setUp(4);
    createPartition(replicas);
    unusual.set(2, { minInsyncReplicas: 3 });
    expect(run(8_000, 1)).toEqual(hung);
  });
});

describe('fast fencing counts machines', () => {
  const onMachines = (machines: string) => setUp(machines.length, undefined, machines);

  it('takes all brokers of a machine in one check, even if they are most of the brokers', () => {
    const { run, loseConnection } = onMachines('aaaabc');
    for (const id of [1, 2, 3, 4]) loseConnection(id);
    expect(run(200, 1, 2, 3, 4)).toEqual([1, 2, 3, 4]);
  });

  it('takes no broker while most machines are silent', () => {
    expect(onMachines('aaaabc').run(8_000, 5, 6)).toEqual([]);
  });

  it.each([
    { machines: 'abb', hung: [] },
    { machines: 'aab', hung: [1] },
    { machines: 'aaa', hung: [1] },
  ])('leaves no ISR on one machine if the replicas are on two: $machines', ({ machines, hung }) => {
    const { run, createPartition } = onMachines(machines);
    createPartition([1, 2, 3]);
    expect(run(8_000, 1)).toEqual(hung);
  });
});

describe('a lost connection', () => {
  it('shortens the timeout to a tenth', () => {
    const { run, loseConnection } = setUp();
    loseConnection(1);
    expect([run(100, 1), run(100, 1)]).toEqual([[], [1]]);
  });

  it('has no effect on a broker without consent', () => {
    const { run, heartbeat, loseConnection } = setUp();
    heartbeat(1, { hasConsented: false });
    loseConnection(1);
    expect(run(8_000, 1)).toEqual([]);
  });

  it('has no effect on a broker that an ISR needs', () => {
    const { run, createPartition, loseConnection } = setUp();
    createPartition([1, 2]);
    loseConnection(1);
    expect(run(8_000, 1)).toEqual([]);
  });

  it('is forgotten when the broker reconnects or sends two heartbeats', () => {
    const { fencing, run, heartbeat, loseConnection } = setUp(5);
    for (const id of [1, 2]) loseConnection(id);
    fencing.connectionRestored(1);
    heartbeat(2);
    heartbeat(2);
    expect(run(1_900, 1, 2)).toEqual([]);
  });

  it('is not forgotten because of a heartbeat that was in flight when the broker was killed', () => {
    const { run, heartbeat, loseConnection } = setUp();
    loseConnection(1);
    heartbeat(1);
    expect(run(200, 1)).toEqual([1]);
  });

  it('to most brokers is taken for a fault of the controller', () => {
    const { run, loseConnection } = setUp();
    for (const id of [1, 2]) loseConnection(id);
    expect(run(8_000, 1, 2)).toEqual([]);
  });
});

describe('the consent of a new leader', () => {
  /** Broker 2 succeeds broker 1 as the leader. */
  function succeed(predecessor: Pick<FencingHeartbeat, 'hasConsented'>) {
    const parts = setUp(4);
    const { scenario } = parts;
    parts.createPartition([1, 2, 3, 4]);
    parts.heartbeat(1, predecessor);
    const before = scenario.image;
    scenario.fence(1);
    parts.fencing.noteAppended(scenario.lastRecords, before, scenario.image);
    return { ...parts, offsetBefore: before.provenance.offset };
  }

  it('holds if its predecessor had consented', () => {
    expect(succeed({ hasConsented: true }).run(2_000, 1, 2)).toEqual([2]);
  });

  it('is void until it consents knowing that it leads, if it may have inherited records written with acks=1', () => {
    expect(succeed({ hasConsented: false }).run(3_000, 1, 2)).toEqual([]);
    const unaware = succeed({ hasConsented: false });
    unaware.heartbeat(2, { metadataOffset: unaware.offsetBefore });
    expect(unaware.run(3_000, 1, 2)).toEqual([]);
    const aware = succeed({ hasConsented: false });
    aware.heartbeat(2);
    expect(aware.run(3_000, 1, 2)).toEqual([2]);
  });
});
