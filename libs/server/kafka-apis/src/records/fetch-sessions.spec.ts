import type { fetch, RequestOf } from '@milena/kafka-protocol';
import { ZERO_UUID } from '@milena/model';
import { createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { FetchSessions } from './fetch-sessions';

function broker(slots: number) {
  const time = createVirtualTime();
  const sessions = new FetchSessions({ clock: time.clock, random: createSeededRandom(1) }, slots);
  /** The id of its session, 0 without one, or why not. */
  const ask = ({ id = 0 as unknown, epoch = 0, length = 1, topic = 't' } = {}) => {
    const partitions = Array.from({ length }, (_, partition) => ({ partition }));
    const request = {
      sessionId: id,
      sessionEpoch: epoch,
      topics: [{ topic, topicId: ZERO_UUID, partitions }],
      forgottenTopicsData: [],
    };
    const found = sessions.of(request as unknown as RequestOf<typeof fetch>, false);
    return found.ok ? (found.value?.id ?? 0) : found.error.code;
  };
  return { time, ask };
}

describe('fetch sessions', () => {
  it('are as many as there are slots; one that was not used for two minutes makes room', async () => {
    const { time, ask } = broker(2);
    const [used, unused] = [ask(), ask()];
    await time.advance(119_000);
    expect([ask(), ask({ id: used, epoch: 1 })]).toEqual([0, used]);
    await time.advance(1_000);
    expect(ask()).toBeGreaterThan(0);
    expect([ask({ id: used, epoch: 2 }), ask({ id: unused, epoch: 1 })]).toEqual([used, 'FETCH_SESSION_ID_NOT_FOUND']);
  });

  it('hold a bounded number of partitions, however they grow, and give their room back', () => {
    const { ask } = broker(9);
    const id = ask({ length: 100_000 });
    expect([ask(), ask({ id, epoch: 1, topic: 'more' })]).toEqual([0, 'FETCH_SESSION_ID_NOT_FOUND']);
    expect(ask({ length: 100_000 })).toBeGreaterThan(0);
  });

  it('hold no name that is too long for a topic', () => {
    expect(broker(9).ask({ topic: 'x'.repeat(250) })).toBe(0);
  });
});
