// Each fault has taken effect. A fault that silently does nothing would let all other checks pass.
import type { Effect, History } from '../history.ts';
import type { Period } from '../run-step.ts';
import { findingOf } from './finding.ts';

/** The latency that the proxy adds while the object store is slow. */
export const SLOW_STORE_MS = 2_000;
/** A `Date` header has no fraction of a second, and Node caches it for a second. The smallest jump is 5 s. */
const CLOCK_ERROR_SECONDS_MAX = 2;

const WRITES = { 'failed-disk': 'EIO', 'frozen-disk': 'pending', 'full-disk': 'ENOSPC' };
/** A healthy store responds to the runner's unsigned request with `AccessDenied`. */
const STORE_RESPONSES = {
  slow: 'AccessDenied',
  throttled: 'SlowDown',
  denied: 'InvalidAccessKeyId',
  hang: 'pending',
  reset: 'disconnected',
  'lost-response': 'disconnected',
  killed: 'disconnected',
};

/** Whether an observation shows its fault. No condition has an upper bound on a time, which a busy machine could exceed. */
export function showsFault(effect: Effect) {
  switch (effect.of) {
    case 'exit':
    case 'pause':
      return effect.found >= effect.expected && effect.running === 0;
    case 'cut':
    case 'delay':
      return effect.packets > 0;
    case 'failed-disk':
    case 'frozen-disk':
    case 'full-disk':
      return effect.write === WRITES[effect.of];
    case 'empty-disk':
      return effect.bytesBefore > 0 && effect.bytesAfter === 0;
    case 'bit-flip':
      return effect.changedBits === 1;
    case 'clock':
      return (
        Math.abs(effect.seconds - effect.wantedSeconds) <= CLOCK_ERROR_SECONDS_MAX && effect.processesWithout === 0
      );
    case 'store':
      // A timer counts from the start of the event loop's turn, so it may seem to fire early.
      return (
        effect.response === STORE_RESPONSES[effect.how] && (effect.how !== 'slow' || effect.ms > SLOW_STORE_MS / 2)
      );
  }
}

/** Every observation shows its fault, and each step that has ended its faults has the observations that it expects. */
export function checkEffects(history: History, timeline: Period[]) {
  const effects = history.of('effect');
  const unobserved = timeline.flatMap(({ title, from, healedAt, effects: expected = [] }) => {
    if (healedAt === undefined) return [];
    const observed = effects.filter(({ at }) => at >= from && at <= healedAt);
    return expected
      .filter(({ of, node }) => !observed.some((each) => each.of === of && each.client === (node ?? each.client)))
      .map(({ of }) => ({ at: from, text: `${of} in "${title}"` }));
  });
  return [
    ...findingOf(
      'faults had no effect',
      effects.filter((effect) => !showsFault(effect)),
      ({ type: _type, at: _at, client, ...effect }) => `${client}: ${JSON.stringify(effect)}`,
    ),
    ...findingOf('effects of faults were not observed', unobserved, ({ text }) => text),
  ];
}
