import type { Readable, Writable } from 'node:stream';
import { nearestKey } from '@milena/config-schema';
import { MILENA_VERSION } from '@milena/model';
import { checkPropertyNames } from '@milena/seed';
import { parseLine, PROTOCOL_VERSION, readLines, sendLine, type Call } from '../control/json-lines';
import { startCluster, type Commands, type ServedCluster } from './commands';
import { count, text } from './parameters';

/** Serves the control protocol until `input` closes. Then stops the clusters that were started, and resolves. */
export async function serveCalls(input: Readable, output: Writable): Promise<void> {
  const clusters = new Map<number, ServedCluster>();
  let started = 0;

  async function start(options: object): Promise<unknown> {
    const served = await startCluster(options);
    const cluster = (started += 1);
    if (input.destroyed) await served.commands.stop({});
    else clusters.set(cluster, served);
    return { cluster, ...served.addresses };
  }

  async function carryOut(call: Call): Promise<unknown> {
    const method = text(call.method, 'method');
    const params = call.params ?? {};
    if (typeof params !== 'object' || Array.isArray(params)) throw new Error('params must be an object');
    if (method === 'start') return start(params);
    const number = count(call.cluster as number, 'cluster');
    const served = clusters.get(number);
    if (served === undefined)
      throw new Error(number > 0 && number <= started ? 'this Kafka was stopped' : `unknown cluster ${number}`);
    const run = commandNamed(served.commands, method);
    // A synchronous `using` cannot await the undo of its fault, so the next call waits for it.
    if (method !== 'fault.undo') await served.faults.settled();
    const result = run(params);
    if (method === 'stop') clusters.delete(number);
    return result;
  }

  async function respond(line: string): Promise<void> {
    let id: number | null = null;
    try {
      const call = parseCall(line);
      id = count(call.id, 'id');
      checkPropertyNames(call, ['id', 'cluster', 'method', 'params'], 'the request');
      sendLine(output, { id, result: (await carryOut(call)) ?? null });
    } catch (error) {
      sendLine(output, { id, error: (error as Error).message });
    }
  }

  for (const stream of [input, output]) stream.on('error', () => input.destroy());
  sendLine(output, { protocol: PROTOCOL_VERSION, version: MILENA_VERSION });
  readLines(input, (line) => void respond(line));
  await new Promise((resolve) => input.once('end', resolve).once('close', resolve));
  await Promise.allSettled([...clusters.values()].map(({ commands }) => commands.stop({})));
}

function parseCall(line: string): Call {
  try {
    const call = parseLine(line);
    if (typeof call !== 'object' || call === null || Array.isArray(call)) throw new Error('it is not an object');
    return call as Call;
  } catch (error) {
    throw new Error(`a request must be a JSON object on one line: ${(error as Error).message}`, { cause: error });
  }
}

function commandNamed(commands: Commands, method: string): (params: object) => unknown {
  if (Object.hasOwn(commands, method)) return commands[method as keyof Commands];
  const methods = ['start', ...Object.keys(commands)];
  throw new Error(`unknown method ${method}; try ${nearestKey(method, methods) ?? methods.join(', ')}`);
}
