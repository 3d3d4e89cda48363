import fc from 'fast-check';
import { noZnodes, type ZnodesImage } from '@milena/metadata';
import { runAtOnce } from '@milena/model';
import { LEASE_STEP_MS, SessionLeases } from './session-leases';

const actions = fc.oneof(
  fc.record({ do: fc.constant('attach' as const), id: fc.nat(4), timeoutMs: fc.integer({ min: 1, max: 900 }) }),
  fc.record({ do: fc.constant('renew' as const), id: fc.nat(4), isFormer: fc.boolean(), idleMs: fc.nat(900) }),
  fc.record({ do: fc.constant('wait' as const), ms: fc.nat(700) }),
);

/** Creates the session, or moves it to its next attachment. */
function attached(znodes: ZnodesImage, sessionId: number, timeoutMs: number): ZnodesImage {
  const attachment = (znodes.session(sessionId)?.attachment ?? 0) + 1;
  return znodes.withSession(sessionId, { type: 'ZookeeperSessionRecord', timeoutMs, attachment });
}

describe('session leases', () => {
  it('expire at the first step after the deadline, also after a late check just before the deadline', () => {
    const leases = new SessionLeases();
    const znodes = attached(noZnodes, 4, 613);
    leases.extend({ id: 4, timeoutMs: 1 }, 0);
    leases.extend({ id: 4, timeoutMs: 613 }, 0);
    expect(leases.expired(znodes, 612, 10)).toEqual([]);
    expect(leases.expired(znodes, 700, 10)).toEqual([{ sessionId: 4, attachment: 1 }]);
  });

  it("expire one timeout after the current connection's last renewal, and at most one step later", () => {
    fc.assert(
      fc.property(fc.array(actions, { maxLength: 60 }), fc.nat(10_000), (script, startMs) => {
        const leases = new SessionLeases();
        const lastContactMs = new Map<number, number>();
        let znodes = noZnodes;
        let nowMs = startMs;
        leases.restart(znodes, nowMs);
        const overdueBy = (id: number): number =>
          nowMs - (lastContactMs.get(id) ?? 0) - (znodes.session(id)?.timeoutMs ?? 0);
        for (const action of script) {
          if (action.do === 'attach') {
            znodes = attached(znodes, action.id, action.timeoutMs);
            leases.extend(znodes.session(action.id)!, nowMs);
            lastContactMs.set(action.id, nowMs);
          } else if (action.do === 'renew') {
            const session = znodes.session(action.id);
            const isLive = session !== undefined && !action.isFormer;
            const sign = { sessionId: action.id, attachment: (session?.attachment ?? 1) - (action.isFormer ? 1 : 0) };
            expect(leases.renew(znodes, [{ ...sign, idleMs: action.idleMs }], nowMs)).toEqual(isLive ? [] : [sign]);
            if (isLive) lastContactMs.set(action.id, Math.max(lastContactMs.get(action.id)!, nowMs - action.idleMs));
          } else {
            nowMs += action.ms;
            const silent = leases.expired(znodes, nowMs, 10);
            for (const { sessionId, attachment } of silent) {
              expect(overdueBy(sessionId)).toBeGreaterThanOrEqual(0);
              expect(attachment).toBe(znodes.session(sessionId)?.attachment);
              const editor = znodes.edit();
              runAtOnce(editor.endSession(sessionId, { zxid: 1, timeMs: 1 }));
              znodes = editor.finish();
            }
            for (const { id } of znodes.sessions()) expect(overdueBy(id)).toBeLessThan(LEASE_STEP_MS);
          }
        }
      }),
    );
  });

  it('still expire after a renewal that moves an overdue deadline, but not into the future', () => {
    const znodes = attached(noZnodes, 0, 1_000);
    const leases = new SessionLeases();
    leases.restart(znodes, 0);
    expect(leases.expired(znodes, 1_500, 1)).toHaveLength(1);
    leases.renew(znodes, [{ sessionId: 0, attachment: 1, idleMs: 1_400 }], 1_500);
    expect(leases.expired(znodes, 1_600, 1)).toHaveLength(1);
  });

  it('expire in batches, and are reported again while the session exists', () => {
    let znodes = noZnodes;
    for (let id = 0; id < 5; id++) znodes = attached(znodes, id, 1_000);
    const leases = new SessionLeases();
    leases.restart(znodes, 0);
    expect(leases.expired(znodes, 999, 3)).toEqual([]);
    const first = leases.expired(znodes, 1_000, 3);
    const second = leases.expired(znodes, 1_000, 3);
    expect([...first, ...second].map(({ sessionId }) => sessionId).sort()).toEqual([0, 1, 2, 3, 4]);
    expect(leases.expired(znodes, 1_100, 10)).toHaveLength(5);
    expect(leases.expired(noZnodes, 1_200, 10)).toEqual([]);
    expect(leases.nextCheckMs).toBeUndefined();
  });
});
