// Drives a client under test through a wrapper program, with JSON lines on stdin and stdout (README.md).
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { ActionTable, Signatures } from './actions.ts';

const callTimeoutMs = 60_000;
/** The first call also waits for the program to start, and Java compiles its program then. */
const firstCallTimeoutMs = 180_000;
/** Characters of the client's stderr that are retained for a failure report. */
const complaintChars = 3_000;

/** The client lacks the feature. This is not a test failure. */
export class Missing extends Error {}

/** A line that a wrapper program prints. */
interface WrapperResponse<Result = unknown> {
  result?: Result;
  error?: string;
  missing?: string;
}

export type RunningClient<Table extends ActionTable<Table> = Signatures> = ReturnType<typeof startClient<Table>>;

/** Starts a client's wrapper program. `call` runs one action at a time. */
export function startClient<Table extends ActionTable<Table> = Signatures>(
  { name, command, args }: { name: string; command: string; args: readonly string[] },
  bootstrap: string,
) {
  const child = spawn(command, [...args, bootstrap], { stdio: ['pipe', 'pipe', 'pipe'] });
  let output = '';
  let waiting: ((response: WrapperResponse) => void) | undefined;
  let timeoutMs = firstCallTimeoutMs;
  const settle = (response: WrapperResponse) => {
    waiting?.(response);
    waiting = undefined;
  };
  child.stdin.on('error', () => {}); // the process exited, which is reported below
  child.stderr.on('data', (chunk: Buffer) => (output = `${output}${chunk}`.slice(-complaintChars)));
  createInterface({ input: child.stdout }).on('line', (line) => settle(JSON.parse(line)));
  const ended: Promise<void> = new Promise((resolve) => {
    for (const event of ['error', 'exit'])
      child.once(event, (reason) => (settle({ error: `its program ended: ${reason}` }), resolve()));
  });
  const hasEnded = () => child.exitCode !== null || child.signalCode !== null;

  function responseTo<Name extends keyof Table & string>(request: {
    action: Name;
  }): Promise<WrapperResponse<Table[Name][1]>>;
  function responseTo(request: object): Promise<WrapperResponse> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        child.kill('SIGKILL'); // a late response would be mistaken for that of the next call
        settle({ error: `no response within ${timeoutMs} ms` });
      }, timeoutMs);
      waiting = (response) => (clearTimeout(timer), resolve(response));
      child.stdin.write(`${JSON.stringify(request)}\n`);
    });
  }

  return {
    name,
    output: () => output,
    async call<Name extends keyof Table & string>(action: Name, options?: Table[Name][0]): Promise<Table[Name][1]> {
      if (hasEnded()) throw new Error(`${action}: its program has ended`);
      const { result, error, missing } = await responseTo({ action, ...options });
      timeoutMs = callTimeoutMs;
      if (missing !== undefined) throw new Missing(missing);
      if (error !== undefined) throw new Error(`${action}: ${error}`);
      return result!;
    },
    async stop() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
