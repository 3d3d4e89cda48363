// A client under test: a program around it that is told on stdin what to do and answers on stdout, JSON a line (README.md).
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const callTimeoutMs = 60_000;
/** What is kept of what it wrote to stderr, for a failure's report. */
const complaintChars = 3_000;

/** The client has no such thing: a fact about it, not a failure. */
export class Missing extends Error {}

/** Starts a client's program; `call` has it do one thing after the other. */
export function startClient({ name, command, args }, bootstrap) {
  const child = spawn(command, [...args, bootstrap], { stdio: ['pipe', 'pipe', 'pipe'] });
  let said = '';
  let waiting;
  const settle = (answer) => {
    waiting?.(answer);
    waiting = undefined;
  };
  child.stdin.on('error', () => {}); // it has ended, which is told below
  child.stderr.on('data', (chunk) => (said = `${said}${chunk}`.slice(-complaintChars)));
  createInterface({ input: child.stdout }).on('line', (line) => settle(JSON.parse(line)));
  /** @type {Promise<void>} */
  const ended = new Promise((resolve) => {
    for (const event of ['error', 'exit'])
      child.once(event, (reason) => (settle({ error: `its program ended: ${reason}` }), resolve()));
  });
  const hasEnded = () => child.exitCode !== null || child.signalCode !== null;

  const answerTo = (request) =>
    new Promise((resolve) => {
      const timer = setTimeout(() => {
        child.kill('SIGKILL'); // whatever it answers later would be taken for the answer to the next call
        settle({ error: `no answer within ${callTimeoutMs} ms` });
      }, callTimeoutMs);
      waiting = (answer) => (clearTimeout(timer), resolve(answer));
      child.stdin.write(`${JSON.stringify(request)}\n`);
    });

  return {
    name,
    said: () => said,
    async call(action, options = {}) {
      if (hasEnded()) throw new Error(`${action}: its program has ended`);
      const { result, error, missing } = await answerTo({ action, ...options });
      if (missing !== undefined) throw new Missing(missing);
      if (error !== undefined) throw new Error(`${action}: ${error}`);
      return result;
    },
    async stop() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
