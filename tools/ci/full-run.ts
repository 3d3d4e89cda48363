// Records the result of each step of the full run with the hash of the product, and finds the steps that have yet to pass
// (docs/internals/testing.md#the-full-run).
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { commandOf, type Stage, type Step, type StepResult } from './run-stages.ts';

export const RESULTS_FILE = 'docs/internals/full-runs.ndjson';

/** A line of the results file. */
interface RecordedStep extends StepResult {
  product: string;
  commit: string;
  seed: number;
  part: string;
  /** The command of the whole step. `command` differs from it if only the failed cases were repeated. */
  step: string;
  finishedAt: string;
}

interface Options {
  file: string;
  productHash: () => string;
  commit: string;
  /** Replaces the seed that this product has last run with. */
  seed: number | undefined;
  /** The seed of a product that has no results yet. */
  defaultSeed: number;
}

/** The full run of the product in the checkout, which may be spread over many invocations and commits. */
export function openFullRun({ file, productHash, commit, ...seeds }: Options) {
  const product = productHash();
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
  const results = lines
    .map((line): RecordedStep => JSON.parse(line))
    .filter((each) => each.product === product)
    // A merge of two branches does not keep the lines in order.
    .toSorted((left, right) => left.finishedAt.localeCompare(right.finishedAt));
  const seed = seeds.seed ?? results.at(-1)?.seed ?? seeds.defaultSeed;
  const lastResult = (part: string, step: Step) =>
    results.findLast((each) => each.part === part && each.step === commandOf(step));
  const isMissing = (part: string, step: Step) => step.isSetup !== true && lastResult(part, step)?.failed !== 0;

  function recorded(part: string, step: Step): Step {
    if (step.isSetup === true) return step;
    const onResult = (result: StepResult) => {
      if (productHash() !== product)
        return console.error('ci: not recording the result, because the product has changed');
      const finishedAt = new Date().toISOString();
      const line: RecordedStep = { finishedAt, product, commit, seed, part, step: commandOf(step), ...result };
      appendFileSync(file, `${JSON.stringify(line)}\n`);
    };
    return { ...step, onResult };
  }

  return {
    seed,

    /** Returns the parts with all their steps, each of which records its result. */
    all: (parts: Stage[]): Stage[] =>
      parts.map((part) => ({ ...part, steps: part.steps.map((step) => recorded(part.name, step)) })),

    /** Like `all`, without the steps that have passed. A step with failed cases repeats only those. */
    remaining: (parts: Stage[]): Stage[] =>
      parts.flatMap(({ name, steps, ...part }) => {
        if (!steps.some((step) => isMissing(name, step))) return [];
        const needed = steps.filter((step) => step.isSetup === true || isMissing(name, step));
        const narrowed = needed.map((step) => {
          const { failedCases = [] } = lastResult(name, step) ?? {};
          const command = (failedCases.length > 0 ? step.repeat?.(failedCases) : undefined) ?? step.command;
          return { ...recorded(name, step), command };
        });
        return [{ ...part, name, steps: narrowed }];
      }),

    /** Returns a line for each part and each failure, and whether every part has passed. */
    status(parts: Stage[]) {
      const rows = parts.map(({ name, steps }) => {
        const missing = steps.filter((step) => isMissing(name, step));
        const failures = missing.flatMap((step) => lastResult(name, step) ?? []);
        const verdict = missing.length === 0 ? 'passed' : failures.length > 0 ? 'FAILED' : 'to run';
        const details = failures.flatMap(({ step, failedCases }) => (failedCases.length > 0 ? failedCases : [step]));
        return { verdict, lines: [`${verdict}  ${name}`, ...details.map((detail) => `          ${detail}`)] };
      });
      const passed = rows.filter(({ verdict }) => verdict === 'passed').length;
      const total = `${passed} of ${parts.length} parts have passed for the product ${product} with the seed ${seed}`;
      return { lines: [...rows.flatMap((row) => row.lines), total], isPassed: passed === parts.length };
    },
  };
}
