// ZooKeeper's own command line as zkCli.sh runs it: one command, or a session that is fed commands and watched.
import { spawn } from 'node:child_process';
import { connect } from 'node:net';
import { zookeeperClassPath } from '../prerequisites.ts';
import { run, until, withDetails } from '../process.ts';

const mainClass = 'org.apache.zookeeper.ZooKeeperMain';
/** The `java` arguments that run zkCli. */
export const zookeeperMain = () => ['-Xmx128m', '-XX:TieredStopAtLevel=1', '-cp', zookeeperClassPath(), mainClass];

/** Runs one command and gives everything printed; `code` is 0 or 1. */
export async function zkCli(server: string, ...command: string[]) {
  const args = [...zookeeperMain(), '-server', server, '-timeout', '10000', ...command];
  const { code, stdout, stderr } = await run('java', args, { anyExit: true, timeoutMs: 30_000 });
  return { code, text: stdout + stderr };
}

export type ZkCliSession = Awaited<ReturnType<typeof startZkCli>>;

/** Starts a long-lived zkCli session. `events` are its watch events in order, as `type path`. */
export async function startZkCli(servers: string, { timeoutMs = 6_000 } = {}) {
  const args = [...zookeeperMain(), '-server', servers, '-timeout', `${timeoutMs}`];
  const child = spawn('java', args, { stdio: ['pipe', 'pipe', 'pipe'] });
  let text = '';
  child.stdin.on('error', () => {});
  child.stdout.on('data', (chunk: Buffer) => (text += chunk));
  child.stderr.on('data', (chunk: Buffer) => (text += chunk));
  const session = {
    get text() {
      return text;
    },
    /** Node events; changes of the connection itself are in `states`. */
    get events() {
      return [...text.matchAll(/WatchedEvent state:\S+ type:(\S+) path:(\S+)/g)]
        .filter(([, type]) => type !== 'None')
        .map(([, type, path]) => `${type} ${path}`);
    },
    get states() {
      return [...text.matchAll(/WatchedEvent state:(\S+) type:None/g)].map(([, state]) => state!);
    },
    /** Sends a command and waits until what it prints after it matches `pattern`. */
    async command(line: string, pattern: RegExp) {
      const from = text.length;
      child.stdin.write(`${line}\n`);
      return until(`zkCli to respond to ${line}`, 20_000, () => pattern.exec(text.slice(from)) ?? undefined).catch(
        (error) => {
          throw withDetails(error, text.slice(-2_000));
        },
      );
    },
    kill: () => child.kill('SIGKILL'),
  };
  await until('zkCli to connect', 30_000, () => session.states.includes('SyncConnected')).catch((error: Error) => {
    child.kill('SIGKILL');
    throw withDetails(error, text.slice(-2_000));
  });
  return session;
}

/** Sends a four-letter word and returns the complete response. */
export function fourLetters(address: string, word: string) {
  const split = address.lastIndexOf(':');
  return new Promise<string>((resolve, reject) => {
    const socket = connect(Number(address.slice(split + 1)), address.slice(0, split), () => socket.write(word));
    let response = '';
    socket.setTimeout(5_000, () => socket.destroy(new Error(`${word} got no response`)));
    socket.on('data', (chunk: Buffer) => (response += chunk));
    socket.on('end', () => resolve(response));
    socket.on('error', reject);
  });
}
