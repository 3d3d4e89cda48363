import { producerId } from '@milena/model';
import { WrittenDecisions } from './written-decisions';

const place = { topic: 'events', partition: 0 };
const of = (decision: number, coordinatorEpoch = 1) => ({ producerId: producerId(7), coordinatorEpoch, decision });

describe('written decisions', () => {
  it('are recognized when their marker is sent again, however late', () => {
    const written = new WrittenDecisions();
    expect(written.has(place, of(1))).toBe(false);
    written.add(place, of(2));
    expect([1, 2, 3].map((decision) => written.has(place, of(decision)))).toEqual([true, true, false]);
  });

  it('do not suppress markers for other partitions, from other coordinators or from admin clients', () => {
    const written = new WrittenDecisions();
    written.add(place, of(2));
    written.add(place, of(0));
    expect(written.has({ ...place, partition: 1 }, of(1))).toBe(false);
    expect([written.has(place, of(1, 2)), written.has(place, of(0))]).toEqual([false, false]);
  });
});
