// The processes of tools/sim that run seeds.
import { fork } from 'node:child_process';
import { join } from 'node:path';

/** Short-lived garbage is most of what a run makes: a larger nursery spares the collector a tenth of the time. */
export const WORKER_FLAGS = ['--enable-source-maps', '--max-semi-space-size=64'];

/**
 * A pool of at most `count` processes that load `bundle`. Idle workers are reused, because JIT warm-up takes ten CPU
 * seconds.
 */
export function createWorkers(bundle: string, count: number) {
  const idle = [];

  /** Starts a worker; `run` gives it one task at a time. */
  function startWorker() {
    const child = fork(join(import.meta.dirname, 'worker.ts'), [bundle], {
      execArgv: WORKER_FLAGS,
    });
    let pending;
    child.on('message', (result) => pending?.resolve(result));
    child.on('exit', (code, signal) =>
      pending?.reject(
        new Error(`a simulation process ended with ${code ?? signal} in ${JSON.stringify(pending.task)}`),
      ),
    );
    return {
      run: (task) =>
        new Promise((resolve, reject) => {
          pending = { resolve, reject, task };
          child.send(task);
        }),
      end: () => {
        pending = undefined;
        if (child.connected) child.disconnect();
      },
    };
  }

  /** Runs all tasks that are still `wanted`, one per worker at a time. */
  async function runAll(tasks, onReport, wanted = (_task) => true) {
    const queue = [...tasks];
    await Promise.all(
      Array.from({ length: Math.min(count, queue.length) }, async () => {
        const worker = idle.pop() ?? startWorker();
        try {
          for (let task = queue.shift(); task !== undefined; task = queue.shift()) {
            if (wanted(task)) onReport(task, await worker.run(task));
          }
        } catch (error) {
          worker.end();
          throw error;
        }
        idle.push(worker);
      }),
    );
  }

  /** Stops the idle workers, so that later tasks run in fresh processes. */
  function endAll() {
    for (const worker of idle.splice(0)) worker.end();
  }

  return { startWorker, runAll, endAll };
}
