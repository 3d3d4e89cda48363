// `npm run mutate`: changes each operator, condition and bound of the rules (rules.mjs) in turn; the specs that come by there,
// and then some seeds of the simulation, must notice. Fails below a score of 90 %, for a survivor that survivors.txt gives no
// reason for, and for a line there that names none.
//   --only TEXT    mutants of the files whose path contains it
//   --seeds N      seeds that a mutant meets which the specs let through (3)
//   --workers N    processes to use (2)
import { fork } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { bundleJudges } from './bundle-judges.mjs';

const SCORE_MIN = 0.9;
/** A mutant hangs whose judges take so many times as long as they did without it. */
const PATIENCE = { factor: 5, msMin: 10_000 };

const { values: flags } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    seeds: { type: 'string', default: '3' },
    workers: { type: 'string', default: '2' },
  },
});
const bundle = resolve('dist', 'mutate', `${process.pid}.cjs`);

/** A process that judges; another takes its place when a mutant has ended it, or made it hang. */
class Worker {
  #child;

  /** The answer; undefined when there was none in time. */
  async ask(task, withinMs) {
    const child = (this.#child ??= fork(join(import.meta.dirname, 'worker.mjs'), [bundle]));
    const timer = setTimeout(() => child.kill('SIGKILL'), withinMs);
    const answer = await new Promise((settle) =>
      child
        .once('message', settle)
        .once('exit', () => settle(undefined))
        .send(task),
    );
    clearTimeout(timer);
    child.removeAllListeners('exit');
    if (answer === undefined) this.#child = undefined;
    if (answer?.problem !== undefined) throw new Error(answer.problem);
    return answer;
  }

  end() {
    this.#child?.kill();
  }
}

/** Who comes by a mutant: specs, the quickest first, and then the seeds that come by most of the rules. */
function panelOf({ id }, judges) {
  const { spec = [], simulation = [] } = Object.groupBy(
    judges.filter(({ reached }) => reached.includes(id)),
    ({ kind }) => kind,
  );
  spec.sort((left, right) => left.ms - right.ms);
  simulation.sort((left, right) => right.reached.length - left.reached.length);
  return [...spec, ...simulation.slice(0, Number(flags.seeds))].map(({ index, steps, ms }) => ({ index, steps, ms }));
}

/** The mutants, each with its `fate`. */
async function judgeAll(mutants, workers) {
  const { judges } = await workers[0].ask({}, 600_000);
  const queue = mutants.values();
  const judged = [];
  const work = async (worker) => {
    for (const mutant of queue) {
      const panel = panelOf(mutant, judges);
      const withinMs = PATIENCE.msMin + PATIENCE.factor * panel.reduce((sum, { ms }) => sum + ms, 0);
      const answer = await worker.ask({ mutant: mutant.id, panel }, withinMs);
      judged.push({ ...mutant, fate: answer === undefined ? 'hung' : (answer.killedBy ?? 'survived') });
    }
  };
  await Promise.all(workers.map(work));
  return judged.sort((left, right) => left.id - right.id);
}

/** Prints the outcome; whether it is as it should be. */
function tell(judged) {
  const { spec = [], simulation = [], hung = [], survived = [] } = Object.groupBy(judged, ({ fate }) => fate);
  const lines = readFileSync(join(import.meta.dirname, 'survivors.txt'), 'utf8').split('\n');
  const listed = lines.filter((line) => line !== '' && !line.startsWith('#'));
  const isAmong = (mutants, name) => mutants.some((mutant) => mutant.name === name);
  const unexplained = survived.filter(({ name }) => !listed.includes(name));
  const stale = listed.filter((name) => !isAmong(survived, name) && (flags.only === '' || isAmong(judged, name)));
  for (const { path, line, name } of unexplained) console.log(`SURVIVED ${path}:${line}\n${name}`);
  for (const name of stale) console.log(`LISTED, but no survivor: ${name}`);
  const score = 1 - survived.length / judged.length;
  console.log(
    `${judged.length} mutants: ${spec.length} killed by specs, ${simulation.length} by the simulation, ${hung.length} hung, ` +
      `${survived.length} survived; score ${(100 * score).toFixed(1)} %`,
  );
  return (score >= SCORE_MIN || flags.only !== '') && unexplained.length + stale.length === 0;
}

const workers = Array.from({ length: Number(flags.workers) }, () => new Worker());
try {
  const mutants = (await bundleJudges(bundle)).filter(({ path }) => path.includes(flags.only));
  if (mutants.length === 0) throw new Error(`no file of the rules has "${flags.only}" in its path`);
  process.exitCode = tell(await judgeAll(mutants, workers)) ? 0 : 1;
} finally {
  for (const worker of workers) worker.end();
  rmSync(bundle, { force: true });
}
