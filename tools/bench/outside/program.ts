// Simulates all clients of the quorum in one process: stub brokers without logs, admin clients that create topics and,
// if DIRECTORY is given, a metadata log observer. Reads JSON commands from stdin and writes one response line each.
// node outside.mjs CLUSTER_ID CONTROLLERS [DIRECTORY]
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { createTopicsRpc, type Rpc } from '@milena/cluster-protocol';
import { createActiveControllerChannel } from '@milena/controller-client';
import { createNodePlatform } from '@milena/platform-node';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createGrpcConnector } from '@milena/rpc';
import type { Disturbance } from './fail-controller.ts';
import { startObserver } from './observer.ts';
import { GrpcCaller } from './grpc-caller.ts';
import { LoglessBrokers } from './logless-brokers.ts';
import { cutOff, portsOf } from './network-cut.ts';

const [clusterId = '', controllers = '', directory] = process.argv.slice(2);
const principal = 'User:bench';
/** How long calls run before a fault is injected, so that a restarted controller is warmed up. */
const warmUpMs = 1_000;
/** Timeout of a call to one controller. Calls to the other controllers continue meanwhile. */
const retryAfterMs = 5_000;

const platform = createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });
const connector = createGrpcConnector({ ...platform, tls: undefined });
const endpoints = controllers.split(',').map((each) => {
  const [host, port] = each.split(':');
  return { host: host!, port: Number(port) };
});
const observer =
  directory === undefined ? undefined : await startObserver({ platform, connector, clusterId, directory, endpoints });
const metadataLog = observer?.metadataLog ?? {
  leader: () => ({ leaderId: undefined, epoch: 0 }),
  highWatermark: () => undefined,
};
const anyController = createActiveControllerChannel({ platform, connector, metadataLog, bootstrap: endpoints });
const channels = endpoints.map((endpoint) => new GrpcCaller(endpoint));

type Caller = GrpcCaller | typeof anyController;

interface TopicShape {
  width?: number | undefined;
  replicationFactor?: number | undefined;
}

async function call<Request, Response>(
  channel: Caller,
  rpc: Rpc<Request, Response>,
  request: Request,
  timeoutMs: number,
) {
  const bytes = rpc.encodeRequest(request);
  const outcome = await (channel instanceof GrpcCaller
    ? channel.unary(rpc.method, bytes, { timeoutMs })
    : channel.unary(rpc.method, bytes, timeoutMs));
  return outcome.ok ? rpc.decodeResponse(outcome.value) : undefined;
}

const brokers = new LoglessBrokers({
  platform,
  principal,
  clusterId,
  send: (rpc, request) => call(anyController, rpc, request, 5_000),
  // Without an observer, the brokers always report that they have caught up.
  appliedOffset: () => observer?.appliedOffset ?? 2 ** 40,
});

let serial = 0;
const run = process.pid.toString(36);
const newName = () => `topic-${run}-${serial++}`;

/** Sends one CreateTopics request. Returns the error name, NONE on success, or undefined without a response. */
async function create(
  channel: Caller,
  {
    name = newName(),
    width = 1,
    replicationFactor = 1,
    timeoutMs = retryAfterMs,
  }: TopicShape & { name?: string | undefined; timeoutMs?: number } = {},
) {
  const topic = { name, partitions: width, replicationFactor, assignments: [], configs: [] };
  const request = { principal, topics: [topic], validateOnly: false, timeoutMs: 60_000 };
  const response = await call(channel, createTopicsRpc, request, timeoutMs);
  const result = response?.topics[0]?.result;
  return result?.ok === true ? 'NONE' : result?.error.code;
}

/** Creates one topic, retrying every millisecond until it exists. */
async function createAtLast(options?: TopicShape) {
  const name = newName();
  const started = performance.now();
  for (let rejections = 0; rejections < 5_000; rejections += 1) {
    const error = await create(anyController, { ...options, name, timeoutMs: 60_000 });
    if (error === 'NONE' || error === 'TOPIC_ALREADY_EXISTS') return { ms: performance.now() - started, rejections };
    await delay(1);
  }
  throw new Error(`topic ${name} cannot be created`);
}

let isCalling = false;
let onCommitted: (index: number) => void = () => {};

/** Creates topics at one controller in a loop, pausing 1 ms after each failure. */
async function callWithoutPause(index: number) {
  while (isCalling) {
    if ((await create(channels[index]!)) === 'NONE') onCommitted(index);
    else await delay(1);
  }
}

async function until(isSo: () => boolean) {
  const started = performance.now();
  while (!isSo()) await delay(1);
  return performance.now() - started;
}

/** Injects a fault into a controller: a signal, or `cut`. Returns a function that undoes it, if it can be undone. */
function disturb(pid: number, how: Disturbance) {
  if (how === 'cut') return cutOff(portsOf(pid));
  process.kill(pid, how);
  return how === 'SIGSTOP' ? () => process.kill(pid, 'SIGCONT') : undefined;
}

function requireObserver() {
  if (observer === undefined) throw new Error('this command needs an observer of the metadata log');
  return observer;
}

const commands = {
  async brokers({ count, firstId = 1001 }: { count: number; firstId?: number }) {
    await brokers.start(count, firstId);
    await createAtLast();
  },
  create: createAtLast,
  async load({
    partitions,
    width,
    replicationFactor,
  }: {
    partitions: number;
    width: number;
    replicationFactor?: number;
  }) {
    for (let made = 0; made < partitions; made += width) await createAtLast({ width, replicationFactor });
  },
  /** Waits until the observer has seen that many partitions. */
  seen: async ({ partitions }: { partitions: number }) => ({
    ms: await until(() => requireObserver().partitions >= partitions),
  }),
  /** Performs a controlled shutdown of a broker. */
  async shutDown({ brokerId }: { brokerId: number }) {
    const leaderships = requireObserver().ledBy(brokerId);
    const mayStop = brokers.shutDown(brokerId);
    const movedMs = await until(() => requireObserver().ledBy(brokerId) === 0);
    return { leaderships, movedMs, mayStopMs: movedMs + (await until(mayStop)) };
  },
  /**
   * Crashes a broker. `movedMs` counts from the first leader change, because the time before it is the session timeout.
   */
  async crash({ brokerId }: { brokerId: number }) {
    const leaderships = requireObserver().ledBy(brokerId);
    brokers.crash(brokerId);
    const noticedMs = await until(() => requireObserver().ledBy(brokerId) < leaderships);
    return { leaderships, noticedMs, movedMs: await until(() => requireObserver().ledBy(brokerId) === 0) };
  },
  /**
   * Signals or partitions controller `index` while calls continue, and measures the time until another controller
   * commits one. A paused or partitioned controller then resumes, and must not have applied requests it got meanwhile.
   */
  async fail({
    pid,
    how,
    index,
    withinMs,
  }: {
    pid: number;
    how: Disturbance;
    index: number;
    withinMs: number;
  }): Promise<{ ms: number; isRejected?: boolean; isFree?: boolean }> {
    isCalling = true;
    const loops = endpoints.map((_, each) => callWithoutPause(each));
    await delay(warmUpMs);
    const started = performance.now();
    const committed = new Promise<{ ms: number }>((resolve) => {
      onCommitted = (by) => (by === index ? undefined : resolve({ ms: performance.now() - started }));
    });
    const comeBack = disturb(pid, how);
    const zombie = comeBack === undefined ? undefined : newName();
    const late = zombie === undefined ? undefined : create(channels[index]!, { name: zombie, timeoutMs: 60_000 });
    const outcome = await Promise.race([committed, delay(withinMs, { ms: Infinity })]);
    isCalling = false;
    if (comeBack === undefined) {
      await Promise.all(loops);
      return outcome;
    }
    comeBack();
    await Promise.all(loops);
    // The request sent during the fault must have had no effect, so the topic name must still be free.
    const isRejected = (await late) !== 'NONE';
    return {
      ...outcome,
      isRejected,
      isFree: (await create(anyController, { name: zombie, timeoutMs: 60_000 })) === 'NONE',
    };
  },
};

type Command = keyof typeof commands;

/** The arguments and the result of each command. */
export type Commands = {
  [Name in Command]: {
    args: Parameters<(typeof commands)[Name]>[0];
    result: Awaited<ReturnType<(typeof commands)[Name]>>;
  };
};

const handlers: { [Name in Command]: (args: Commands[Name]['args']) => Promise<unknown> } = commands;
const execute = <Name extends Command>(command: Name, args: Commands[Name]['args']) => handlers[command](args);

for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => process.exit(1));
// The parent process has exited, possibly during a network cut.
process.stdin.once('end', () => process.exit(0));

for await (const line of createInterface({ input: process.stdin })) {
  const { command, ...rest }: { command: Command } & Commands[Command]['args'] = JSON.parse(line);
  process.stdout.write(`${JSON.stringify((await execute(command, rest)) ?? {})}\n`);
}
process.exit(0);
