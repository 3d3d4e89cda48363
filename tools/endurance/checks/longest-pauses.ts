import { flowOf, type History } from '../history.ts';

/**
 * The longest time without progress in each flow, longest first.
 * @returns `at` is when the pause ended.
 */
export function longestPauses(history: History): { flow: string; ms: number; at: number }[] {
  const pauses = new Map<string, { flow: string; ms: number; at: number; lastAt: number }>();
  for (const type of ['ack', 'read', 'commit', 'accept', 'lock-write', 'call'] as const) {
    for (const entry of history.of(type)) {
      const flow = flowOf(entry);
      if (flow === undefined) continue;
      const pause = pauses.get(flow) ?? { flow, ms: 0, at: entry.at, lastAt: entry.at };
      if (entry.at - pause.lastAt > pause.ms) Object.assign(pause, { ms: entry.at - pause.lastAt, at: entry.at });
      pause.lastAt = Math.max(pause.lastAt, entry.at);
      pauses.set(flow, pause);
    }
  }
  return [...pauses.values()].sort((a, b) => b.ms - a.ms);
}
