import { accessSync, closeSync, constants, openSync, writeFileSync } from 'node:fs';
import { CommandFailure, printRows } from '@milena/cli-runtime';
import type { LabOptions } from './lab-options.ts';
import { labPlot } from './lab-plot.ts';
import { LAB_COLUMNS, sideBySide } from './lab-table.ts';
import type { Measurement } from './measurement.ts';
import { runExperiments } from './run-lab.ts';

/**
 * Benchmarks ZooKeeper mode against KRaft on this machine. Cleans up even after Ctrl-C, and prints the
 * results so far if it is interrupted or fails.
 */
export async function runLab(options: LabOptions, environment: NodeJS.ProcessEnv): Promise<void> {
  checkPaths(options);
  const stopped = new AbortController();
  const stop = (): void => stopped.abort(new CommandFailure(1, 'the lab was interrupted before it finished'));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, stop);
  const measured: Measurement[] = [];
  const began = performance.now();
  try {
    await runExperiments(options, {
      environment: { ...environment, MILENA_LOG_LEVEL: environment['MILENA_LOG_LEVEL'] ?? 'error' },
      signal: stopped.signal,
      onProgress: (text) => process.stderr.write(`${seconds(performance.now() - began)}  ${text}\n`),
      onMeasured: (measurement) => void measured.push(measurement),
    });
  } finally {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.off(signal, stop);
    if (measured.length > 0) await show(measured, options);
  }
}

async function show(measured: readonly Measurement[], { plot, output }: LabOptions): Promise<void> {
  const rows = sideBySide(measured);
  if (plot !== undefined) writeFileSync(plot, labPlot(rows));
  await printRows(output, rows, LAB_COLUMNS);
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(0).padStart(5)} s`;
}

/** Checks that the output paths are writable now, instead of failing after minutes of measuring. */
function checkPaths({ data, plot }: LabOptions): void {
  try {
    accessSync(data, constants.W_OK);
    if (plot !== undefined) closeSync(openSync(plot, 'a'));
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(2, `--data and --plot: ${why}`, { cause });
  }
}
