// `npm run sim -- --determinism`: a seed must give the same events, whatever ran before it and however it is run.
import { isDeepStrictEqual } from 'node:util';
import type { SeedReport } from '@milena/simulation';
import type { SeedTask, Simulation } from './tasks.ts';
import { createWorkers } from './workers.ts';

interface Options extends Pick<Simulation, 'scriptOf'> {
  bundle: string;
  processes: number;
  commit: string;
}

type Outcome = Pick<SeedReport, 'hash' | 'choices'>;
type Run = SeedTask & { expected: Outcome };

/**
 * Runs each task four times: first, again in the same process in reverse order, as a script of its own choices (which
 * is how a shrunk scenario is replayed), and in a fresh process with logging on. Returns whether all hashes agree.
 */
export async function checkDeterminism(tasks: SeedTask[], { bundle, processes, scriptOf, commit }: Options) {
  let mismatches = 0;

  async function checkInOneWorker(own: SeedTask[]) {
    const { runAll, endAll } = createWorkers(bundle, 1);
    const runs: Run[] = [];
    const first = own.map((task) => ({ ...task, withChoices: true }));
    await runAll(first, (task, { hash, choices }) => runs.push({ ...task, expected: { hash, choices } }));
    const compare =
      (how: string) =>
      ({ profile, seed, expected }: Run, { hash, choices }: Outcome) => {
        if (isDeepStrictEqual({ hash, choices }, expected)) return;
        mismatches += 1;
        console.log(`FAILED ${profile} seed ${seed}, commit ${commit}: hash ${expected.hash}, then ${hash} ${how}`);
      };
    const scripted = runs.map((run) => ({ ...run, script: scriptOf(run.expected.choices) }));
    const logged = runs.map((run) => ({ ...run, log: 'debug' }));
    await runAll(runs.toReversed(), compare('in the same process'));
    await runAll(scripted, compare('as a script'));
    endAll();
    await runAll(logged, compare('in a fresh process with logging'));
    endAll();
  }

  const shares = Map.groupBy(tasks, (_, index) => index % processes);
  await Promise.all([...shares.values()].map(checkInOneWorker));
  console.log(`${tasks.length} seeds run four times each: ${mismatches} runs differ`);
  return mismatches === 0;
}
