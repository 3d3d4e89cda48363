// Takes a CPU profile of a broker's main thread, and lists its most expensive functions.
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Profiler } from 'node:inspector';
import { preloadScript } from '../../conformance/harness/preload-script.ts';

/** The option of Node with which a broker can be profiled. It costs nothing until then. */
export const profilerOption = () => `--require=${preloadScript(join(import.meta.dirname, 'profiler.ts'))}`;

/** Returns the profile of a process during `work`, in the format of a .cpuprofile file. */
export async function profileDuring(pid: number, work: () => Promise<unknown>): Promise<Profiler.Profile> {
  const socket = connect(`\0milena-profiler-${pid}`);
  await once(socket, 'readable');
  await work();
  return JSON.parse(await text(socket.end()));
}

/** Lines with the `count` functions that have the most samples of their own, as shares of the non-idle samples. */
export function topFunctions({ nodes }: Profiler.Profile, count: number) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const functions = new Map<string, { self: number; total: number }>();
  const visit = (
    { callFrame: { functionName, url, lineNumber }, hitCount = 0, children = [] }: Profiler.ProfileNode,
    callers: string[],
  ): number => {
    if (functionName === '(idle)') return 0;
    const name = functionName || `(anonymous) ${url.split('/').at(-1)}:${lineNumber + 1}`;
    const total = children.reduce((sum, id) => sum + visit(byId.get(id)!, [...callers, name]), hitCount);
    const sums = functions.get(name) ?? { self: 0, total: 0 };
    // The outermost call of a recursive function includes the inner ones.
    functions.set(name, { self: sums.self + hitCount, total: sums.total + (callers.includes(name) ? 0 : total) });
    return total;
  };
  const busy = visit(nodes[0]!, []);
  const percent = (samples: number) => `${((100 * samples) / busy).toFixed(1)} %`.padStart(7);
  const top = [...functions].sort(([, left], [, right]) => right.self - left.self).slice(0, count);
  return [
    '   self   total  function',
    ...top.map(([name, { self, total }]) => `${percent(self)} ${percent(total)}  ${name}`),
  ];
}
