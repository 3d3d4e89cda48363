// Measures how long a request holds the event loop of each process of a cluster. The measure is the CPU time of the main
// thread between two turns of the event loop, so other processes that compete for the CPU do not add to it.
import { rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Cluster } from './cluster.ts';
import { preloadScript } from './preload-script.ts';
import { median } from './process.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/** What `measure` of a stall meter takes. */
export interface MeasuredRequest<Prepared = undefined> {
  send(prepared: Prepared, attempt: number): unknown;
  prepare?(attempt: number): Prepared | Promise<Prepared>;
  tries?: number;
  limitMs?: number;
}

export type StallMeter = ReturnType<typeof createStallMeter>;

/** The most CPU time for which one request may hold an event loop. */
export const stallLimitMs = 100;

/** CPU time of the workload in `slowdown` on the machine for which the allowed stalls were set. */
const referenceMs = 40;

/** How many times slower this machine is than the reference; at least 1. The limits grow by that factor. */
export function slowdown() {
  const timesMs = Array.from({ length: 5 }, () => {
    const before = process.threadCpuUsage();
    const objects = new Map<string, object>();
    for (let index = 0; index < 100_000; index++) objects.set(`/${index}`, { index });
    const { user, system } = process.threadCpuUsage(before);
    return (user + system) / 1000;
  });
  return Math.max(1, median(timesMs) / referenceMs);
}

/**
 * Creates a stall meter. Pass its `env` to `startCluster`, and call `close` after the cluster has stopped.
 */
export function createStallMeter() {
  const directory = temporaryDirectory('milena-stalls');
  const probe = preloadScript(join(import.meta.dirname, 'event-loop-probe.ts'));

  /** Returns the longest stall of any process of the cluster since the previous call. */
  async function takeLongest(cluster: Cluster) {
    const byPid = new Map(cluster.ready.processes.map(({ role, id }) => [cluster.pid(role, id), role]));
    const stalls = await Promise.all(
      [...byPid].map(async ([pid, role]) => ({
        role,
        stallMs: Number.parseFloat(await text(connect(join(directory, `${pid}`)))),
      })),
    );
    if (stalls.some(({ stallMs }) => Number.isNaN(stallMs))) throw new Error('a process did not report its stalls');
    return stalls.reduce((longest, each) => (each.stallMs > longest.stallMs ? each : longest));
  }

  return {
    env: {
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --require "${probe}"`.trim(),
      EVENT_LOOP_PROBES: directory,
    },
    takeLongest,

    /**
     * Returns the longest stall that `send` causes in any process, and the role of that process. Garbage collection and
     * JIT compilation only add time, so a stall above `limitMs` is measured again, and the best of `tries` counts.
     * `prepare` runs before each try and is not measured; `send` receives its result and the number of the try.
     */
    async measure<Prepared = undefined>(
      cluster: Cluster,
      { send, prepare, tries = 4, limitMs = stallLimitMs }: MeasuredRequest<Prepared>,
    ): Promise<{ stallMs: number; role: string }> {
      let best = { stallMs: Infinity, role: '' };
      for (let attempt = 0; attempt < tries && best.stallMs > limitMs; attempt++) {
        const prepared = await prepare?.(attempt);
        await takeLongest(cluster);
        await send(prepared!, attempt);
        const longest = await takeLongest(cluster);
        if (longest.stallMs < best.stallMs) best = longest;
      }
      return best;
    },

    close: () => rmSync(directory, { recursive: true, force: true }),
  };
}

/** Formats measurements as a Markdown table. */
export function stallTable(rows: { api: string; request: string; stallMs: number; role: string }[]) {
  return [
    '| API | Most expensive request | Longest stall |',
    '| --- | --- | --- |',
    ...rows.map(({ api, request, stallMs, role }) => `| ${api} | ${request} | ${Math.ceil(stallMs)} ms (${role}) |`),
  ].join('\n');
}
