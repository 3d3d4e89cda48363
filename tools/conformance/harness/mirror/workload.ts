// Runs MirrorWorkload.java, and checks that its applications have lost and repeated nothing.
import { deepStrictEqual } from 'node:assert/strict';
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { readAll, readTable } from '../clients/kcat.ts';
import { streamsClassPath } from '../prerequisites.ts';
import { expect, until } from '../process.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

const WITHIN_MS = 240_000;
const COMPACTION = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0.01' };

/** The topics that the applications need, with their configs. Each has three partitions. */
export const WORKLOAD_TOPICS = {
  events: {},
  payments: {},
  profiles: COMPACTION,
  totals: { 'compression.type': 'gzip', 'message.timestamp.type': 'LogAppendTime' },
};

/** The applications, and what they have reported in all their runs. */
export class Workload {
  #reports: Record<string, { topic: string; key: string; value: string }[]> = {
    acked: [],
    consumed: [],
    mirrored: [],
    stopped: [],
  };
  #stateDirectory = temporaryDirectory('milena-streams');
  #processes: ChildProcessWithoutNullStreams[] = [];
  #errors = '';

  /** Starts the applications. Only `bootstrap` and the optional `securityFile` differ between runs. */
  start(bootstrap: string, securityFile = '') {
    const java = ['-Xmx384m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', streamsClassPath()];
    const program = [join(import.meta.dirname, 'MirrorWorkload.java'), bootstrap, `run${this.#processes.length}-`];
    const env = { ...process.env, MILENA_COMMAND_CONFIG: securityFile };
    const child = spawn('java', [...java, ...program, this.#stateDirectory], { env });
    this.#processes.push(child);
    child.stdin.on('error', () => {}); // the process exited; its stderr has the reason
    child.stderr.on('data', (chunk: Buffer) => (this.#errors = `${this.#errors}${chunk}`.slice(-6_000)));
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [event, topic, key, value] = line.split(' ');
      this.#reports[event!]!.push({ topic: topic!, key: key!, value: value! });
    });
  }

  /** Starts a consumer of the mirror, which runs until `kill`. */
  readMirror(bootstrap: string, securityFile = '') {
    this.#processes.at(-1)!.stdin.write(`read ${bootstrap} ${securityFile}\n`);
  }

  /** Waits until the producers (`acked`) or the group (`consumed`) have handled more records of each of `topics`. */
  async advances(event: string, topics = ['events', 'payments']) {
    const start = this.#reports[event]!.length;
    const hasAdvanced = (topic: string) => this.#of(event, topic, start).length >= 100;
    await this.#until(`more ${event} records`, () => topics.every(hasAdvanced));
  }

  /** Stops the `producers` or the `consumers` cleanly. */
  async stop(applications: string) {
    const before = this.#reports.stopped!.length;
    this.#processes.at(-1)!.stdin.write(`${applications}\n`);
    await this.#until(`the ${applications} to stop`, () => this.#reports.stopped!.length > before);
  }

  /** Deletes the store of one Streams task, which must then restore it. The others continue from their checkpoints. */
  loseOneStore() {
    rmSync(join(this.#stateDirectory, 'ledger', '1_0'), { recursive: true });
  }

  /** Checks the results in the cluster at `bootstrap`, after the producers have stopped. Returns a summary. */
  async check(bootstrap: string) {
    const values = (event: string) =>
      ['events', 'payments'].flatMap((topic) => this.#of(event, topic).map(({ value }) => value));
    const acked = values('acked');
    const payments = this.#of('acked', 'payments');
    await this.#until('the group to read everything', () => values('consumed').length >= acked.length);
    const totals = async () => (await readAll(bootstrap, 'totals')).map(([, , value]) => value);
    await this.#until('Streams to count everything', async () => (await totals()).length >= payments.length);
    await this.#until("the mirror's consumer to read everything", () => values('mirrored').length >= acked.length);
    await this.stop('consumers');
    expectSameValues("the mirror's consumer", values('mirrored'), acked);
    expectSameValues('the consumer group', values('consumed'), acked);
    const accounts = Map.groupBy(payments, ({ key }) => `account-${key}`);
    const counts = [...accounts].flatMap(([account, records]) => records.map((_, at) => `${account} ${at + 1}`));
    expectSameValues('Kafka Streams', await totals(), counts);
    const profiles = new Map(this.#of('acked', 'profiles').map(({ key, value }) => [key, value]));
    const stored = (await readTable(bootstrap, 'profiles')).map(([, key, value]) => [key, `${value}`]);
    deepStrictEqual(Object.fromEntries(stored), Object.fromEntries(profiles));
    return `${acked.length} records consumed once, ${payments.length} counted once, ${profiles.size} keys as last written`;
  }

  kill() {
    for (const child of this.#processes) child.kill('SIGKILL');
  }

  #of(event: string, topic: string, start = 0) {
    return this.#reports[event]!.slice(start).filter((each) => each.topic === topic);
  }

  #until(what: string, condition: () => boolean | Promise<boolean>) {
    return until(what, WITHIN_MS, () => {
      const areRunning = this.#processes.every(({ exitCode }) => exitCode === null);
      expect(areRunning, `the Java applications have failed:\n${this.#errors}`);
      return condition();
    });
  }
}

/** `expected` has no duplicates. */
function expectSameValues(application: string, actual: readonly string[], expected: string[]) {
  const missing = new Set(expected);
  const extra = actual.filter((value) => !missing.delete(value));
  const some = (values: string[]) => `${values.length} (${values.slice(0, 5).join(', ')})`;
  expect(
    missing.size + extra.length === 0,
    `${application} lost ${some([...missing])} and repeated or invented ${some(extra)}`,
  );
}
