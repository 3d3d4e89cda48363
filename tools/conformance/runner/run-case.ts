// Runs one case in a process of its own, so that a hang or a crash fails only that case.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { inOwnNetwork } from '../harness/firewall.ts';
import type { Case } from './find-cases.ts';

/** Keeps kcat and the `milena` commands of a case away from the developer's own cluster and credentials. */
const NO_CLUSTER_SELECTED = {
  KCAT_CONFIG: undefined,
  MILENA_PROFILE: 'none',
  MILENA_BOOTSTRAP_SERVER: '',
  MILENA_ADMIN_SERVER: '',
  MILENA_SCHEMA_REGISTRY: '',
  MILENA_COMMAND_CONFIG: '',
};

/** KafkaJS causes this warning, which would otherwise be the first thing in the report of a failure. */
const WITHOUT_KAFKAJS_WARNING = '--disable-warning=TimeoutNegativeWarning';

/** A patient run gives a case this many times its deadlines, so that only a hang exceeds them. */
const PATIENT_TIMEOUT_FACTOR = 5;

/** Temporary directories of the cases in progress. */
const inProgress = new Set<string>();

/**
 * Runs a case and removes every process and temporary file that it leaves behind.
 * With `rounds` the case runs its long version, to which its timeout does not apply.
 */
export async function runCase(
  { file, kind, timeoutMs, needs }: Pick<Case, 'file' | 'kind' | 'timeoutMs' | 'needs'>,
  { seed, rounds, patient }: { seed: number; rounds?: number | undefined; patient?: boolean | undefined },
): Promise<{ seconds: number; notes: string; error: string | undefined }> {
  const started = performance.now();
  const timeoutFactor = patient ? PATIENT_TIMEOUT_FACTOR : 1;
  const directory = mkdtempSync(join(tmpdir(), 'milena-case-'));
  inProgress.add(directory);
  // Files instead of pipes: a process that exits at once loses what a full pipe has not taken.
  const stdout = join(directory, 'stdout');
  const stderr = join(directory, 'stderr');
  const outputs = [openSync(stdout, 'a'), openSync(stderr, 'a')];
  const args = [join(import.meta.dirname, 'case-process.ts'), file, kind, ...(rounds ? [`${rounds}`] : [])];
  const node = [process.execPath, WITHOUT_KAFKAJS_WARNING, ...args];
  const { command, env } = needs.includes('firewall') ? inOwnNetwork(node) : { command: node, env: {} };
  const child = spawn(command[0]!, command.slice(1), {
    stdio: ['ignore', ...outputs],
    env: {
      ...process.env,
      ...NO_CLUSTER_SELECTED,
      ...env,
      TMPDIR: directory,
      CONFORMANCE_CASE: directory,
      CONFORMANCE_SEED: `${seed}`,
      CONFORMANCE_TIMEOUT_FACTOR: `${timeoutFactor}`,
    },
    timeout: rounds ? undefined : timeoutMs * timeoutFactor,
    killSignal: 'SIGKILL',
  });
  outputs.forEach(closeSync);
  await once(child, 'exit');
  const { exitCode: code, signalCode: signal } = child;
  const printed = readFileSync(stderr, 'utf8').trim();
  const notes = readFileSync(stdout, 'utf8').trim();
  cleanUp(directory);
  const timeout = child.killed ? `timed out after ${(timeoutMs * timeoutFactor) / 1000} s\n` : '';
  const cause = `${timeout}${printed}`.trim() || `exited with ${code ?? signal}`;
  return { seconds: (performance.now() - started) / 1000, notes, error: code === 0 ? undefined : cause };
}

/** Stops the cases in progress, for a runner that is interrupted. */
export function abortCases() {
  inProgress.forEach(cleanUp);
}

function cleanUp(directory: string) {
  for (let pids = processesOf(directory); pids.length > 0; pids = processesOf(directory)) {
    for (const pid of pids) unlessGone(() => process.kill(pid, 'SIGKILL'));
  }
  inProgress.delete(directory);
  try {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  } catch (error) {
    // A case that was killed may have left a file system mounted there.
    console.error(`conformance: failed to remove ${directory}: ${error}`);
  }
}

/** Services start sessions of their own and outlive their parents, so only the inherited variable identifies them. */
function processesOf(directory: string) {
  const pids = (unlessGone(() => readdirSync('/proc')) ?? []).filter((name) => /^\d+$/.test(name));
  const environmentOf = (pid: string) => unlessGone(() => readFileSync(`/proc/${pid}/environ`, 'utf8')) ?? '';
  return pids.filter((pid) => environmentOf(pid).includes(`CONFORMANCE_CASE=${directory}\0`)).map(Number);
}

/** A process may exit at any moment, or belong to another user. */
function unlessGone<Value>(action: () => Value) {
  try {
    return action();
  } catch {
    return undefined;
  }
}
