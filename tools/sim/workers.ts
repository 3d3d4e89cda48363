// The processes of tools/sim that run seeds.
import { fork } from 'node:child_process';
import { join } from 'node:path';
import type { ReportOf, Task } from './tasks.ts';

/** Short-lived garbage is most of what a run makes: a larger nursery spares the collector a tenth of the time. */
export const WORKER_FLAGS = ['--enable-source-maps', '--max-semi-space-size=64'];

export interface Worker {
  /** Rejects if the process ends. */
  run<Each extends Task>(task: Each): Promise<ReportOf<Each>>;
  end(): void;
}

/**
 * A pool of at most `count` processes that load `bundle`. Idle workers are reused, because JIT warm-up takes ten CPU
 * seconds.
 */
export function createWorkers(bundle: string, count: number) {
  const idle: Worker[] = [];

  /** Starts a worker; `run` gives it one task at a time. */
  function startWorker(): Worker {
    const child = fork(join(import.meta.dirname, 'worker.ts'), [bundle], {
      execArgv: WORKER_FLAGS,
    });
    let pending: { reject(error: Error): void; task: Task } | undefined;
    child.on('exit', (code, signal) =>
      pending?.reject(
        new Error(`a simulation process ended with ${code ?? signal} in ${JSON.stringify(pending.task)}`),
      ),
    );
    return {
      run: <Each extends Task>(task: Each) =>
        new Promise<ReportOf<Each>>((resolve, reject) => {
          pending = { reject, task };
          child.once('message', resolve).send(task);
        }),
      end: () => {
        pending = undefined;
        if (child.connected) child.disconnect();
      },
    };
  }

  /** Runs all tasks that are still `wanted`, one per worker at a time. */
  async function runAll<Each extends Task>(
    tasks: readonly Each[],
    onReport: (task: Each, report: ReportOf<Each>) => unknown,
    wanted = (_task: Each) => true,
  ) {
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
