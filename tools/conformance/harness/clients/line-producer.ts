import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

export type LineProducer = ReturnType<typeof startLineProducer>;

/** Starts a producer that prints one line for each line of its input. `send` joins its words to such a line. */
export function startLineProducer(name: string, command: string, args: readonly string[]) {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'] });
  const results = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const send = async (...words: (string | number)[]): Promise<string> => {
    child.stdin.write(`${words.join(' ')}\n`);
    return (await results.next()).value ?? 'the producer has exited';
  };
  return { name, send, stop: () => child.kill() };
}
