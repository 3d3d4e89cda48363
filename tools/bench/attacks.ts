// Measures how attacks on a secured listener affect an authenticated client and the broker's memory. Needs Linux, chrt
// and python3.
// ATTACKS_ROUNDS (5): rounds per attack, interleaved
// ATTACKS_SECONDS (20): duration of a round, at most 100
// ATTACKS_ONLY: run only the attacks whose name contains this word
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import type { Note } from '../conformance/harness/case-context.ts';
import { kafkaTool } from '../conformance/harness/clients/kafka-tools.ts';
import { footprint } from '../conformance/harness/footprint.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { median } from '../conformance/harness/process.ts';
import { startSecuredNode } from '../conformance/harness/secured/secured-node.ts';
import { makeSecurityDirectory, type SecurityDirectory } from '../conformance/harness/secured/security-directory.ts';
import { produceLoad } from './compare/loads.ts';
import { Peer } from './compare/peers.ts';
import { attacks, type Attack } from './attacks/attacks.ts';
import type { Measured } from './compare/rounds.ts';

export const title =
  'acknowledgements over TLS while attackers guess passwords, stall connections and send malformed input';
export const needs: Prerequisite[] = ['recordClient', 'kafkaTools'];

const rounds = Number(process.env.ATTACKS_ROUNDS ?? '5');
const only = process.env.ATTACKS_ONLY ?? '';
const seconds = Number(process.env.ATTACKS_SECONDS ?? '20');
const rate = 500;
const steadily = ['linger.ms=0', 'socket.nagle.disable=true', `rate=${rate}`];

/** Creates a user who may write to the topic `own`, and returns the credentials. */
async function hostileUser(
  node: Awaited<ReturnType<typeof startSecuredNode>>,
  directory: SecurityDirectory,
  { requestPercentage }: Attack,
) {
  const address = node.at.CLIENTS;
  const user = 'mallory';
  const topic = 'own';
  const password = await node.admin(`user set ${user}`);
  await node.admin(`acl allow ${user} WRITE topic ${topic}`);
  if (requestPercentage !== undefined) {
    const quota = ['--alter', '--user', user, '--add-config', `request_percentage=${requestPercentage}`];
    await kafkaTool('kafka-configs', address, '--command-config', directory.file('admin.properties'), ...quota);
  }
  return { address, ca: directory.file('ca.crt'), mechanism: 'scram-sha-512', user, password, topic };
}

/** Measures one attack on a fresh node. The attack starts together with the workload. */
async function measure(name: string, directory: SecurityDirectory) {
  const node = await startSecuredNode(directory);
  try {
    const clientKeys = Object.entries(directory.admin).map((each) => each.join('='));
    const peer = new Peer('Milena', { bootstrap: node.at.CLIENTS, pids: [node.pid], clientKeys });
    await produceLoad(peer, 'steady', { count: 20_000, set: ['batch.num.messages=1'] });
    await produceLoad(peer, 'own', { count: 1 });
    const login = await hostileUser(node, directory, attacks[name]!);
    // SCHED_IDLE yields the CPU at once, as if the attacker had its own machine; `nice` would hold it for milliseconds.
    const child = spawn('chrt', ['--idle', '0', ...attacks[name]!.argv(login)]);
    const count = text(child.stdout);
    const load = produceLoad(peer, 'steady', { count: seconds * rate, set: steadily });
    const { p50, p99, p999 } = await load.finally(() => child.kill());
    const tries = Number.parseInt(await count);
    if (!(tries > 0) && name !== 'none') throw new Error(`the attacker made no try: ${name}`);
    return {
      tries,
      'p50 ms': p50 / 1e3,
      'p99 ms': p99 / 1e3,
      'p99.9 ms': p999 / 1e3,
      MiB: Math.round(footprint(node.pid).rssMib),
    };
  } finally {
    await node.stop();
  }
}

export async function run(print: Note) {
  const directory = await makeSecurityDirectory();
  const wanted = Object.keys(attacks).filter((name) => name === 'none' || name.includes(only));
  const measured: Map<string, Awaited<ReturnType<typeof measure>>[]> = new Map(wanted.map((name) => [name, []]));
  try {
    for (let round = 0; round < rounds; round += 1)
      for (const [name, all] of measured) all.push(await measure(name, directory));
  } finally {
    directory.remove();
  }
  const p99Of = (name: string) => median(measured.get(name)!.map((each) => each['p99 ms']));
  for (const [name, all] of measured) {
    const summary = Object.keys(all[0]!).map(
      (figure) => `${figure} ${all.map((each: Measured) => each[figure]).join(' / ')}`,
    );
    print(`${name}: ${summary.join(', ')}; median p99 ${p99Of(name)} ms, ${(p99Of(name) / p99Of('none')).toFixed(2)}x`);
  }
}
