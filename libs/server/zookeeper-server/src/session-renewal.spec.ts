import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';
import type { ShimTestClient } from './testing/shim-test-client';

const EPHEMERAL = 1;
const PING_XID = -2;
const STEP_MS = 50;
/** ZooKeeper's default tick and session timeout bounds. */
const SETTINGS = { tickMs: 2_000, sessionTimeouts: { minMs: 4_000, maxMs: 40_000 }, staleReadsMs: 60_000 };

/** A client that owns the ephemeral znode /lock, and pings a third of its session timeout after each response. */
class LockOwner {
  /** The longest time without a packet from the shim. A real client disconnects at two thirds of its session timeout. */
  longestSilenceMs = 0;
  #silenceMs = 0;
  #isPingInFlight = false;

  private constructor(
    readonly fixture: ShimFixture,
    readonly client: ShimTestClient,
    readonly timeoutMs: number,
  ) {}

  static async connected(timeoutMs: number): Promise<LockOwner> {
    const fixture = await ShimFixture.started(SETTINGS);
    const client = await fixture.connected({ timeoutMs });
    await client.write('create', bodyOf.create('/lock', EPHEMERAL));
    return new LockOwner(fixture, client, timeoutMs);
  }

  get hasLock(): boolean {
    return this.fixture.cluster.znodes.znode('/lock') !== undefined;
  }

  /** Pings for `durationMs`, or until the shim closes the connection. */
  async pingFor(durationMs: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < durationMs && !this.client.isClosed; elapsedMs += STEP_MS) {
      if (!this.#isPingInFlight && this.#silenceMs >= this.timeoutMs / 3 - STEP_MS) {
        this.#isPingInFlight = true;
        this.client.send('ping', undefined, PING_XID);
      }
      await this.fixture.time.advance(STEP_MS);
      if (this.client.replies().length > 0) {
        this.#isPingInFlight = false;
        this.#silenceMs = 0;
      } else this.#silenceMs += STEP_MS;
      this.longestSilenceMs = Math.max(this.longestSilenceMs, this.#silenceMs);
    }
  }
}

/** Runs a scenario ten times, with a client that is at ten different points of its ping interval. */
async function atEveryPhase(timeoutMs: number, scenario: (owner: LockOwner) => Promise<void>): Promise<void> {
  for (let tenth = 0; tenth < 10; tenth++) {
    const owner = await LockOwner.connected(timeoutMs);
    await owner.pingFor(timeoutMs + (tenth / 10) * (timeoutMs / 3));
    await scenario(owner);
  }
}

async function expectToStayConnected(owner: LockOwner): Promise<void> {
  await owner.pingFor(2 * owner.timeoutMs);
  expect([owner.client.isClosed, owner.hasLock]).toEqual([false, true]);
  expect(owner.longestSilenceMs).toBeLessThan((2 * owner.timeoutMs) / 3);
}

describe('a client stays connected and keeps its session', () => {
  it('of 6 s when the controller stalls for 2.5 s', () =>
    atEveryPhase(6_000, async (owner) => {
      owner.fixture.cluster.isReachable = false;
      await owner.pingFor(2_500);
      owner.fixture.cluster.isReachable = true;
      await expectToStayConnected(owner);
    }));

  it("of 6 s when the shim's connection to the controller dies silently", () =>
    atEveryPhase(6_000, async (owner) => {
      owner.fixture.cluster.isConnectionDead = true;
      await expectToStayConnected(owner);
    }));

  it.each([
    [9_000, 2_000],
    [18_000, 4_500],
  ])('of %d ms when every renewal takes %d ms', (timeoutMs, responseDelayMs) =>
    atEveryPhase(timeoutMs, async (owner) => {
      owner.fixture.cluster.responseDelayMs = responseDelayMs;
      await expectToStayConnected(owner);
    }),
  );
});

describe('a shim that has lost the controller', () => {
  it.each([6_000, 18_000])('leaves a client a third of its timeout of %d ms to move its session', (timeoutMs) =>
    atEveryPhase(timeoutMs, async (owner) => {
      owner.fixture.cluster.isReachable = false;
      await owner.pingFor(timeoutMs);
      // The shim checks its clients every 100 ms, and this client looks at its connection once per step.
      await owner.fixture.time.advance(timeoutMs / 3 - 100 - STEP_MS);
      expect([owner.client.isClosed, owner.hasLock]).toEqual([true, true]);
    }),
  );

  it('has at most four periodic renewals in flight', async () => {
    const owner = await LockOwner.connected(40_000);
    const { cluster } = owner.fixture;
    cluster.isReachable = false;
    await owner.pingFor(12_000);
    expect(cluster.callsInFlight).toBe(4);
  });
});
