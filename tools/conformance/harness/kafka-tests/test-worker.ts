// The JVM that runs Apache Kafka's tests, one at a time: java/TestWorker.java.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, rmSync } from 'node:fs';
import { createInterface } from 'node:readline';

import { milena } from '../cluster.ts';
import { kafkaTestsClassPath } from '../prerequisites.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

const TEST_TIMEOUT_MS = 300_000;
/** The tests are short, so a fast start matters more than optimized code. */
const JVM_OPTIONS = ['-Xmx1g', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'];

/** Starts its JVM on demand, and again after a test has ended it. */
export class TestWorker {
  #logFile;
  #classPath = kafkaTestsClassPath();
  #jvm: ReturnType<typeof startJvm> | undefined;

  /** @param logFile Receives stack traces, the output of the tests and the logs of the nodes. */
  constructor(logFile: string) {
    this.#logFile = logFile;
  }

  /**
   * Runs every invocation of a test method, and returns a line for each failure.
   * @param test `CLASS#METHOD`, with the package of the class.
   * @param cluster Whether the test may get the cluster of the previous test.
   */
  async run(test: string, cluster: 'fresh' | 'reuse'): Promise<string[]> {
    this.#jvm ??= startJvm(this.#classPath, this.#logFile);
    const { child, lines } = this.#jvm;
    const timer = setTimeout(() => child.kill('SIGTERM'), TEST_TIMEOUT_MS);
    child.stdin?.write(`${test} ${cluster}\n`);
    const { done, value } = await lines.next();
    clearTimeout(timer);
    if (!done) {
      const { failures }: { failures: string[] } = JSON.parse(value);
      return failures.map((failure) => failure.replaceAll(/\s+/g, ' '));
    }
    await this.stop();
    return [child.killed ? `the test took more than ${TEST_TIMEOUT_MS} ms` : `the JVM exited with ${child.exitCode}`];
  }

  async stop() {
    if (this.#jvm === undefined) return;
    const { child, exited, directory } = this.#jvm;
    this.#jvm = undefined;
    child.stdin?.end();
    await exited;
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}

function startJvm(classPath: string, logFile: string) {
  const directory = temporaryDirectory('milena-kafka-tests');
  const properties = [
    `-Djava.io.tmpdir=${directory}`,
    `-Dmilena.node=${process.execPath}`,
    `-Dmilena.bundle=${milena}`,
  ];
  const args = [...JVM_OPTIONS, ...properties, '-cp', classPath, 'milena.TestWorker'];
  const log = openSync(logFile, 'a');
  // The canaries of the conformance runner would add configs that a test did not declare.
  const env = { ...process.env, CONFORMANCE_CANARIES: '' };
  const child = spawn('java', args, { cwd: directory, env, stdio: ['pipe', 'pipe', log] });
  closeSync(log);
  // `run` reports a JVM that has exited.
  child.stdin?.on('error', () => {});
  const input = child.stdout!;
  return { child, directory, exited: once(child, 'exit'), lines: createInterface({ input })[Symbol.asyncIterator]() };
}
