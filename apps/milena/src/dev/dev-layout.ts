import { randomBytes } from 'node:crypto';
import { CommandFailure } from '@milena/cli-runtime';
import { endpointText, parseEndpoint, randomUuid, shellWord } from '@milena/model';
import { portProblem, reservePorts } from '@milena/platform-node';
import { byGroup, DEV_KINDS, type DevKind } from './dev-kinds';
import type { DevOptions } from './dev-options';
import { readDevState, writeDevState, type DevNodeState, type DevState } from './dev-state';

/** A dev cluster listens on loopback, unless it has `--listen`. The address is numeric because `localhost` may resolve to IPv4 or IPv6. */
const HOST = '127.0.0.1';
const PORT_STEP = 100;

/**
 * Loads the cluster layout from the data directory, or creates it. Adds brokers and stateless services if more are
 * requested; existing ids and ports never change. Throws a CommandFailure if the number of controllers differs or a
 * port is in use.
 */
export async function layOutCluster(options: DevOptions): Promise<DevState> {
  const before = readDevState(options.data);
  if (before !== undefined && before.controllers.length !== options.controllers) {
    const there = before.controllers.length;
    throw new CommandFailure(
      2,
      `${options.data} contains a cluster with ${there} controllers, not ${options.controllers}: start it with --controllers ${shellWord(there)}, or use another --data directory`,
    );
  }
  const nextPort = await portSource(options);
  const nodes = byGroup((kind) => layOutKind(kind, options, before, nextPort));
  const state: DevState = {
    clusterId: before?.clusterId ?? randomUuid(randomBytes),
    ...nodes,
    controllers: nodes.controllers.map((node, index) => ({
      ...node,
      directoryId: before?.controllers[index]?.directoryId ?? randomUuid(randomBytes),
    })),
  };
  await checkPorts(state);
  // Retain the services that this run does not start, so that they get the same ids and ports in a later run.
  const known = byGroup(({ group }) => [...state[group], ...(before?.[group].slice(state[group].length) ?? [])]);
  writeDevState(options.data, { ...state, ...known, controllers: state.controllers });
  return state;
}

function layOutKind(
  { group, firstId, ports }: DevKind,
  options: DevOptions,
  before: DevState | undefined,
  nextPort: PortSource,
): readonly DevNodeState[] {
  return Array.from({ length: options[group] }, (_, index) => {
    const { id = firstId + index, listeners: known = {} } = before?.[group][index] ?? {};
    const listeners = Object.entries(ports).map(([name, port]) => [
      name,
      known[name] ?? endpointText({ host: HOST, port: nextPort(port + PORT_STEP * index) }),
    ]);
    return { id, listeners: Object.fromEntries(listeners) as Record<string, string> };
  });
}

type PortSource = (byDefault: number) => number;

async function portSource(options: DevOptions): Promise<PortSource> {
  if (!options.anyPort) return (byDefault) => byDefault;
  const count = DEV_KINDS.reduce((sum, { group, ports }) => sum + options[group] * Object.keys(ports).length, 0);
  const ports = await reservePorts(count);
  let next = 0;
  return (byDefault) => ports[next++] ?? byDefault;
}

async function checkPorts(state: DevState): Promise<void> {
  const wanted = DEV_KINDS.flatMap(({ role, group }) =>
    state[group].flatMap(({ id, listeners }) =>
      Object.entries(listeners).map(([name, text]) => ({ name, text, owner: `${role} ${id}` })),
    ),
  );
  const problems = await Promise.all(
    wanted.map(async ({ name, text, owner }) => {
      const endpoint = parseEndpoint(text);
      const problem = endpoint === undefined ? 'not an address' : await portProblem(endpoint.host, endpoint.port);
      if (problem === undefined) return undefined;
      return problem === 'EADDRINUSE'
        ? `port ${endpoint?.port ?? text} is in use (listener ${name} of ${owner})`
        : `cannot listen on ${text} (listener ${name} of ${owner}): ${problem}`;
    }),
  );
  const found = problems.filter((problem) => problem !== undefined);
  if (found.length === 0) return;
  const hint = 'stop the process that uses it, or start with --any-port and a new --data directory';
  throw new CommandFailure(1, `${found.join('; ')}; ${hint}`);
}
