// Runs a kazoo session in its own process and records responses, watch events and connection states.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { python } from '../prerequisites.ts';
import { until } from '../process.ts';

const responseTimeoutMs = 20_000;

/** The response to a request of `kazoo_session.py`. */
export interface KazooResponse<Result = unknown> {
  id: number;
  result?: Result;
  stat?: Record<string, number> | null;
  error?: string;
  message?: string;
}

/** The result of each operation of `kazoo_session.py`. */
interface KazooResults {
  children: string[];
  get: string | null;
  exists: boolean;
  create: string;
  ephemeral: string;
  set: null;
  delete: boolean;
  sync: string;
  follow: null;
  /** Starts to acquire a lock. Its path appears in `locks` when the session has it. */
  lock: null;
  unlock: boolean;
  session: string;
  stop: null;
}

type KazooLine =
  | KazooResponse
  | { event: string; path: string }
  | { followed: string[] }
  | { locked: string }
  | { connection: string };

export type KazooSession = Awaited<ReturnType<typeof startKazoo>>;

/** Connects to `hosts` (tried in order) with a session timeout; resolves when connected. */
export async function startKazoo(hosts: string, { timeoutMs = 6_000 } = {}) {
  const script = join(import.meta.dirname, 'kazoo_session.py');
  const child = spawn(python(), [script, hosts, `${timeoutMs / 1000}`], { stdio: ['pipe', 'pipe', 'pipe'] });
  const events: { event: string; path: string; at: number }[] = [];
  const connections: string[] = [];
  const followed: { followed: string[]; at: number }[] = [];
  const locks: string[] = [];
  const session = { events, connections, followed, locks, request, result, kill: () => child.kill('SIGKILL') };
  const waiting = new Map<number, (response: KazooResponse) => void>();
  let output = '';
  let next = 0;

  child.stdin.on('error', () => {}); // the process exited, so requests will time out
  child.stderr.on('data', (chunk: Buffer) => (output = (output + chunk).slice(-3_000)));
  createInterface({ input: child.stdout }).on('line', (text) => {
    const line: KazooLine = JSON.parse(text);
    if ('id' in line) waiting.get(line.id)?.(line);
    else if ('event' in line) session.events.push({ ...line, at: performance.now() });
    else if ('followed' in line) session.followed.push({ ...line, at: performance.now() });
    else if ('locked' in line) session.locks.push(line.locked);
    else session.connections.push(line.connection);
  });

  /** Sends a request and returns the response: `{result, stat}` or `{error, message}`. */
  function request<Op extends keyof KazooResults>(
    op: Op,
    path?: string,
    options?: { watch?: boolean },
  ): Promise<KazooResponse<KazooResults[Op]>>;
  function request(op: string, path?: string, { watch = false } = {}): Promise<KazooResponse> {
    const id = (next += 1);
    child.stdin.write(`${JSON.stringify({ id, op, path, watch })}\n`);
    return new Promise<KazooResponse>((resolve, reject) => {
      const late = () =>
        reject(new Error(`kazoo did not respond to ${op} ${path ?? ''} in ${responseTimeoutMs} ms\n${output}`));
      const timer = setTimeout(late, responseTimeoutMs);
      waiting.set(id, (line) => (clearTimeout(timer), waiting.delete(id), resolve(line)));
    });
  }

  /** Sends a request and returns its result, or throws its error. */
  async function result<Op extends keyof KazooResults>(op: Op, path?: string, options?: { watch?: boolean }) {
    const response = await request(op, path, options);
    if (response.error !== undefined) throw new Error(`kazoo ${op} ${path}: ${response.error} ${response.message}`);
    return response.result!;
  }

  await until('kazoo to connect', 20_000, () => {
    if (child.exitCode !== null) throw new Error(`kazoo ended: ${output}`);
    return session.connections.includes('CONNECTED');
  });
  return session;
}
