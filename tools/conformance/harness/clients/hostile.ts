// Opens many connections that send malformed input, a bounded number at a time:
// node tools/conformance/harness/clients/hostile.ts --seed 7 --connections 10000 kafka=127.0.0.1:9092 ...
// Prints one JSON line with the number of connections, how they ended and the duration. The caller must check the
// health and resource usage of the servers and the effect on other clients.
import { connect } from 'node:net';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { attackOn, KINDS } from './hostile-bytes.ts';
import { seededRandom } from '../seeded-random.ts';

/** A port to attack. `kind` is one of `KINDS`. */
export interface AttackTarget {
  kind: string;
  host: string;
  port: number;
}

type Outcome = 'connected' | 'refused' | 'broken';

/**
 * Attacks the targets (`{ kind, host, port }`) in turn until there were that many connections, or the time is over; at most
 * `concurrency` connections are open at once.
 */
export async function attack({
  targets,
  connections = 10_000,
  concurrency = 100,
  seconds = 300,
  seed = 1,
}: {
  targets: readonly AttackTarget[];
  connections?: number;
  concurrency?: number;
  seconds?: number;
  seed?: number;
}) {
  const random = seededRandom(seed);
  const endsAt = performance.now() + seconds * 1000;
  const started = performance.now();
  const counts = { connected: 0, refused: 0, broken: 0 };
  let begun = 0;

  async function worker() {
    while (begun < connections && performance.now() < endsAt) {
      const { kind, host, port } = targets[begun % targets.length]!;
      begun += 1;
      counts[await once({ host, port }, attackOn(kind, random))] += 1;
    }
  }

  await Promise.all(Array.from({ length: concurrency }, worker));
  return { connections: begun, ...counts, seconds: Math.round((performance.now() - started) / 100) / 10, seed };
}

/** Carries out one attack; resolves to how its connection went once it is closed on this side. */
function once(
  target: Omit<AttackTarget, 'kind'>,
  { pieces, pauseMs, holdMs, ending, reads }: ReturnType<typeof attackOn>,
) {
  return new Promise<Outcome>((resolve) => {
    const socket = connect({ ...target, allowHalfOpen: true });
    let outcome: Outcome = 'refused';
    socket.on('error', () => {
      if (outcome === 'connected') outcome = 'broken';
    });
    socket.once('close', () => resolve(outcome));
    if (reads) socket.resume();
    // The client closes after its hold time, whether or not the server has closed its side.
    const close = () => (ending === 'reset' ? socket.resetAndDestroy() : socket.destroy());
    async function send() {
      outcome = 'connected';
      for (const piece of pieces) {
        if (socket.destroyed) return;
        socket.write(piece);
        if (pauseMs > 0) await delay(pauseMs);
      }
      if (ending === 'end') socket.end();
      await delay(holdMs + 5);
      close();
    }
    socket.once('connect', () => void send());
  });
}

function parseTarget(argument: string) {
  const [, kind = '', host = '', port] = /^(\w+)=(.+):(\d+)$/.exec(argument) ?? [];
  if (!KINDS.includes(kind))
    throw new Error(`${argument}: expected <kind>=<host>:<port>, kind one of ${KINDS.join(', ')}`);
  return { kind, host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(port) };
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: '1' },
      connections: { type: 'string', default: '10000' },
      concurrency: { type: 'string', default: '100' },
      seconds: { type: 'string', default: '300' },
    },
  });
  const numbers = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, Number(value)]));
  const targets = positionals.map(parseTarget);
  if (targets.length === 0) throw new Error('no targets given');
  console.log(JSON.stringify(await attack({ targets, ...numbers })));
}
