import fc from 'fast-check';
import { placeReplicas, type PlacementBroker } from './replica-placement';

/** A deterministic random number generator for a seed. */
function drawFrom(seed: number): (bound: number) => number {
  let state = seed;
  return (bound) => {
    state = (state * 1103515245 + 12345) % 2 ** 31;
    return Math.floor((state / 2 ** 31) * bound);
  };
}

/** Racks of equal size, all brokers usable. */
const evenCluster = fc
  .record({ racks: fc.integer({ min: 1, max: 5 }), perRack: fc.integer({ min: 1, max: 4 }), seed: fc.nat() })
  .chain(({ racks, perRack, seed }) =>
    fc.record({
      seed: fc.constant(seed),
      racks: fc.constant(racks),
      partitions: fc.integer({ min: 1, max: 60 }),
      replicationFactor: fc.integer({ min: 1, max: racks * perRack }),
      brokers: fc.constant(
        Array.from({ length: racks * perRack }, (_, id): PlacementBroker => ({
          id,
          machine: `m${id}`,
          rack: `r${id % racks}`,
          usable: true,
        })),
      ),
    }),
  );

function spread(counts: readonly number[]): number {
  return Math.max(...counts) - Math.min(...counts);
}

describe('placing replicas', () => {
  it('gives each partition distinct brokers, spread over as many racks as there are', () => {
    fc.assert(
      fc.property(evenCluster, ({ seed, racks, ...request }) => {
        const rackOf = (id: number) => request.brokers[id]?.rack;
        for (const replicas of placeReplicas({ ...request, draw: drawFrom(seed) })) {
          expect(new Set(replicas).size).toBe(request.replicationFactor);
          const inRack = [...new Set(replicas.map(rackOf))].map(
            (rack) => replicas.filter((id) => rackOf(id) === rack).length,
          );
          expect(inRack.length).toBe(Math.min(racks, request.replicationFactor));
          expect(spread(inRack)).toBeLessThanOrEqual(1);
        }
      }),
      { seed: 7, numRuns: 200 },
    );
  });

  it('ranks racks above fencing, and fencing above everything else', () => {
    const broker = fc.record({ rack: fc.constantFrom('a', 'b', 'c', 'd'), usable: fc.boolean() });
    const cluster = fc.array(broker, { minLength: 1, maxLength: 9 }).filter((all) => all.some(({ usable }) => usable));
    fc.assert(
      fc.property(cluster, fc.nat(), fc.nat(), (states, factor, seed) => {
        const brokers = states.map((state, id) => ({ ...state, id, machine: `m${id}` }));
        const replicationFactor = 1 + (factor % brokers.length);
        for (const ids of placeReplicas({ brokers, partitions: 6, replicationFactor, draw: drawFrom(seed) })) {
          const chosen = ids.map((id) => brokers[id]!);
          const inRack = (rack: string) => chosen.filter((each) => each.rack === rack).length;
          expect(chosen[0]!.usable).toBe(true);
          for (const other of brokers.filter(({ id }) => !ids.includes(id))) {
            for (const { rack, usable } of chosen) {
              // By how much the racks would be more even if `other` had this replica.
              const gain = rack === other.rack ? 0 : inRack(rack) - inRack(other.rack) - 1;
              expect(gain).toBeLessThan(other.usable && !usable ? 0 : 1);
            }
          }
        }
      }),
      { seed: 9, numRuns: 300 },
    );
  });

  it('spreads leaders evenly, and replicas nearly so', () => {
    fc.assert(
      fc.property(evenCluster, ({ seed, brokers, partitions, replicationFactor }) => {
        const placed = placeReplicas({ brokers, partitions, replicationFactor, draw: drawFrom(seed) });
        const count = (ids: number[]) => brokers.map(({ id }) => ids.filter((each) => each === id).length);
        expect(spread(count(placed.map(([leader]) => leader!)))).toBeLessThanOrEqual(1);
        expect(spread(count(placed.flat()))).toBeLessThanOrEqual(3);
      }),
      { seed: 8, numRuns: 200 },
    );
  });

  it.each([
    { count: 6, racks: 3 },
    { count: 5, racks: 1 },
  ])('gives each of $count brokers in $racks racks the same number of replicas', ({ count, racks }) => {
    const ids = [...Array(count).keys()];
    const brokers = ids.map((id) => ({ id, machine: `m${id}`, rack: `r${id % racks}`, usable: true }));
    for (let seed = 1; seed <= 100; seed += 1) {
      const request = { brokers, partitions: 3 * count, replicationFactor: 3, draw: drawFrom(seed) };
      const first = placeReplicas(request);
      const replicas = [...first, ...placeReplicas({ ...request, placed: first })].flat();
      expect(ids.map((id) => replicas.filter((each) => each === id).length)).toEqual(ids.map(() => 18));
    }
  });

  it('makes no fenced broker a leader, and gives it replicas only when a rack or the replication factor needs it', () => {
    const brokers = [1, 2, 3, 4].map((id) => ({ id, machine: `m${id}`, rack: `r${id}`, usable: id <= 2 }));
    const placed = placeReplicas({ brokers, partitions: 20, replicationFactor: 3, draw: drawFrom(1) });
    for (const [leader, second, third] of placed) {
      expect([leader!, second!].sort()).toEqual([1, 2]);
      expect(third).toBeGreaterThan(2);
    }
    const enough = placeReplicas({ brokers, partitions: 20, replicationFactor: 2, draw: drawFrom(1) });
    expect(enough.flat().every((id) => id <= 2)).toBe(true);
  });

  it('does not form fixed groups: a leader shares its partitions with every other broker', () => {
    const brokers = [1, 2, 3, 4, 5, 6].map((id) => ({ id, machine: `m${id}`, usable: true }));
    const placed = placeReplicas({ brokers, partitions: 120, replicationFactor: 3, draw: drawFrom(3) });
    const sharing = new Set(placed.filter(([leader]) => leader === 1).flat());
    expect(sharing.size).toBe(6);
  });

  it('starts at a random broker, so that small topics do not all land on the same one', () => {
    const brokers = [1, 2, 3].map((id) => ({ id, machine: `m${id}`, usable: true }));
    const first = (index: number) => placeReplicas({ brokers, partitions: 1, replicationFactor: 1, draw: () => index });
    expect([first(0), first(1), first(2)]).toEqual([[[1]], [[2]], [[3]]]);
  });
});

describe('placing replicas on machines with several brokers', () => {
  const distinct = (brokers: readonly PlacementBroker[], domain: 'machine' | 'rack') =>
    new Set(brokers.map((broker) => broker[domain])).size;
  const grid = (machines: number, perMachine: number) =>
    Array.from({ length: machines * perMachine }, (_, id) => ({ id, machine: `m${id % machines}`, usable: true }));

  it('spans as many machines and racks as there are, whichever brokers are down', () => {
    const usable = fc.array(fc.boolean(), { minLength: 1, maxLength: 4 });
    const machines = fc.array(fc.record({ rack: fc.constantFrom('a', 'b', 'c'), usable }), {
      minLength: 1,
      maxLength: 5,
    });
    fc.assert(
      fc.property(machines, fc.nat(), fc.nat(), (states, factor, seed) => {
        const brokers = states
          .flatMap(({ rack, usable }, index) => usable.map((each) => ({ rack, machine: `m${index}`, usable: each })))
          .map((broker, id) => ({ ...broker, id }));
        fc.pre(brokers.some((broker) => broker.usable));
        const replicationFactor = 1 + (factor % brokers.length);
        for (const ids of placeReplicas({ brokers, partitions: 6, replicationFactor, draw: drawFrom(seed) })) {
          const chosen = ids.map((id) => brokers[id]!);
          for (const domain of ['machine', 'rack'] as const)
            expect(distinct(chosen, domain)).toBe(Math.min(distinct(brokers, domain), replicationFactor));
        }
      }),
      { seed: 10, numRuns: 300 },
    );
  });

  it('spreads the leaders over brokers and machines, also when partitions are added, and replicas nearly evenly', () => {
    const size = fc.integer({ min: 3, max: 5 });
    fc.assert(
      fc.property(size, size, fc.integer({ min: 1, max: 40 }), fc.nat(), (machines, perMachine, partitions, seed) => {
        const brokers = grid(machines, perMachine);
        const request = { brokers, partitions, replicationFactor: 3, draw: drawFrom(seed) };
        const first = placeReplicas(request);
        for (const placed of [first, [...first, ...placeReplicas({ ...request, partitions: 2, placed: first })]]) {
          const leaders = placed.map(([leader]) => leader!);
          const perBroker = (ids: number[]) => brokers.map(({ id }) => ids.filter((each) => each === id).length);
          const led = brokers.map(({ machine }) => leaders.filter((id) => brokers[id]!.machine === machine).length);
          expect(spread(led)).toBeLessThanOrEqual(1);
          expect(spread(perBroker(leaders))).toBeLessThanOrEqual(1);
          expect(spread(perBroker(placed.flat()))).toBeLessThanOrEqual(3);
        }
      }),
      { seed: 11, numRuns: 200 },
    );
  });
});
