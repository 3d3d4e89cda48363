import type { fetch, RequestOf } from '@milena/kafka-protocol';
import { ZERO_UUID } from '@milena/model';
import { createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { FetchSessions } from './fetch-sessions';

function broker(slots: number) {
  const time = createVirtualTime();
  const sessions = new FetchSessions({ clock: time.clock, random: createSeededRandom(1) }, slots);
  /** Sends a fetch request. Returns its session id, 0 if it gets no session, or the error. */
  const send = ({ id = 0 as unknown, epoch = 0, length = 1, topic = 't' } = {}) => {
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
  return { time, send };
}

describe('fetch sessions', () => {
  it('are limited to the number of slots; one unused for two minutes is evicted', async () => {
    const { time, send } = broker(2);
    const used = send();
    const unused = send();
    await time.advance(119_000);
    expect([send(), send({ id: used, epoch: 1 })]).toEqual([0, used]);
    await time.advance(1_000);
    expect(send()).toBeGreaterThan(0);
    expect([send({ id: used, epoch: 2 }), send({ id: unused, epoch: 1 })]).toEqual([
      used,
      'FETCH_SESSION_ID_NOT_FOUND',
    ]);
  });

  it('hold a bounded number of partitions as they grow, and free that capacity again', () => {
    const { send } = broker(9);
    const id = send({ length: 100_000 });
    expect([send(), send({ id, epoch: 1, topic: 'more' })]).toEqual([0, 'FETCH_SESSION_ID_NOT_FOUND']);
    expect(send({ length: 100_000 })).toBeGreaterThan(0);
  });

  it('are not created for an overlong topic name', () => {
    expect(broker(9).send({ topic: 'x'.repeat(250) })).toBe(0);
  });
});
