import { EVENT_KINDS, plannedMinutesOf, planSchedule, type Event } from './schedule.ts';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed * 7_919);
const eventsOf = (options: Parameters<typeof planSchedule>[0]) =>
  planSchedule(options).flatMap((step) => ('events' in step ? step.events : []));

it('gives the same events for a seed, whatever the length', () => {
  const short = eventsOf({ seed: 5, minutes: 10 });
  expect(eventsOf({ seed: 5, minutes: 60 }).slice(0, short.length)).toEqual(short);
  expect(eventsOf({ seed: 6, minutes: 10 })).not.toEqual(short);
});

it('has at least one event, and ends with a quiet period', () => {
  for (const seed of SEEDS) {
    const steps = planSchedule({ seed, minutes: 1 });
    expect(steps).toEqual([{ events: expect.any(Array) }, { quietSeconds: 60 }]);
  }
});

it('measures a failover in every run', () => {
  for (const seed of SEEDS) expect(eventsOf({ seed, minutes: 2 })[0]!.kind).toBe('failover');
});

it('restores deleted topics within the first four steps of a run of ten minutes, and not in a run of two', () => {
  const restore = { events: [{ kind: 'restore-topics', afterSeconds: 0 }] };
  for (const seed of SEEDS) {
    expect(planSchedule({ seed, minutes: 10 }).slice(0, 4)).toContainEqual(restore);
    expect(planSchedule({ seed, minutes: 2 })).not.toContainEqual(restore);
  }
});

it('plans at least the requested minutes, and fewer than ten for a run of two', () => {
  for (const seed of SEEDS) {
    expect(plannedMinutesOf(planSchedule({ seed, minutes: 10 }))).toBeGreaterThanOrEqual(10);
    expect(plannedMinutesOf(planSchedule({ seed, minutes: 2 }))).toBeLessThan(10);
  }
});

it('has every kind of event within 40 minutes', () => {
  for (const seed of SEEDS)
    expect(new Set(eventsOf({ seed, minutes: 40 }).map(({ kind }) => kind))).toEqual(new Set(EVENT_KINDS));
});

it('repeats the situations that have lost records within 20 minutes', () => {
  for (const seed of SEEDS) {
    const events = eventsOf({ seed, minutes: 20 });
    expect(events).toContainEqual(expect.objectContaining({ kind: 'brief-cut', how: 'reset' }));
    const lossyFails = expect.stringMatching(/drop-volume|power-failure/);
    expect(events).toContainEqual(expect.objectContaining({ kind: 'last-replica', lossyFails, returnsFirst: 'lossy' }));
  }
});

it('never lets two nodes crash or lose writes in one step', () => {
  const isDestructive = ({ kind }: Event) => /kill|failover|power|volume|disk|flip|last-replica/.test(kind);
  for (const seed of SEEDS)
    for (const step of planSchedule({ seed, minutes: 60 }))
      if ('events' in step) expect(step.events.filter(isDestructive).length).toBeLessThanOrEqual(1);
});

it('never has two faults of the object store in one step', () => {
  for (const seed of SEEDS)
    for (const step of planSchedule({ seed, minutes: 60 }))
      if ('events' in step) expect(step.events.filter(({ kind }) => kind.includes('store')).length).toBeLessThan(2);
});
