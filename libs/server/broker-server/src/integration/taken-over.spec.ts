import { BrokerFixture } from '../testing/broker-fixture';

/**
 * Starts two live brokers with id 1 and the same directory id; the older one's session has expired when the newer one
 * starts. Only the newer one receives metadata, so the older one learns of the takeover from heartbeat responses.
 */
async function twoCopies() {
  const fixture = new BrokerFixture();
  await fixture.start(1);
  const older = fixture.broker(1);
  fixture.cloneDisk(1);
  const newer = await fixture.launch(1, 'elsewhere');
  await fixture.time.runUntil(() => newer.server.ready, 5_000);
  fixture.controller.alive.add(1);
  const { incarnationId } = fixture.log.image.broker(1)!;
  const heartbeatsIn = async (ms: number): Promise<number> => {
    const before = fixture.controller.heartbeats;
    await fixture.time.advance(ms);
    return fixture.controller.heartbeats - before;
  };
  return { fixture, older, newer, incarnationId, heartbeatsIn };
}

describe('a copy of a running broker', () => {
  it('waits for as long as that broker has a session', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    const { incarnationId } = fixture.log.image.broker(1)!;
    fixture.controller.alive.add(1);
    fixture.cloneDisk(1);
    const copy = await fixture.launch(1, 'elsewhere');
    await fixture.time.advance(30_000);
    expect([fixture.log.image.broker(1)?.incarnationId, copy.server.ready]).toEqual([incarnationId, false]);
    fixture.controller.alive.clear();
    await fixture.time.advance(2_000);
    expect([copy.server.ready, copy.fatal]).toEqual([true, []]);
  });
});

describe('a running broker whose id a newer copy took over', () => {
  it('calls onFatal once, while the newer copy keeps running', async () => {
    const { fixture, older, newer } = await twoCopies();
    await fixture.time.advance(10_000);
    expect(older.fatal).toEqual([]);
    await fixture.time.advance(50_000);
    expect(older.fatal).toMatchObject([
      {
        name: 'BrokerStartFailure',
        code: 'DUPLICATE_BROKER_REGISTRATION',
        message: expect.stringContaining('taken over by a newer process with the same log directory at elsewhere:9092'),
      },
    ]);
    expect([older.server.ready, newer.server.ready, newer.fatal]).toEqual([false, true, []]);
  });

  it('sends no more requests to the controller, even after the newer copy is gone', async () => {
    const { fixture, older, newer, incarnationId, heartbeatsIn } = await twoCopies();
    await fixture.time.runUntil(() => older.fatal.length > 0, 30_000);
    expect(older.fatal).toHaveLength(1);
    expect(await heartbeatsIn(20_000)).toBe(40);
    fixture.kill(1);
    expect(newer.isAlive).toBe(false);
    fixture.controller.alive.clear();
    expect(await heartbeatsIn(60_000)).toBe(0);
    expect(fixture.log.image.broker(1)?.incarnationId).toBe(incarnationId);
  });
});
