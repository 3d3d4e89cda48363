// An admin client that creates topics in sequence, retries retriable errors and records the acknowledged topics.
import { setTimeout as delay } from 'node:timers/promises';
import { runMilena } from '../cluster.ts';

/** Errors that are expected during controller failover and are retried. */
const retriable = /NOT_CONTROLLER|REQUEST_TIMED_OUT|LEADER_NOT_AVAILABLE|COORDINATOR|no response|timed out/i;

/** Starts the load. `stop()` ends it and returns the created topics, the number of retries and the failures. */
export function startAdminLoad(bootstrap: string) {
  const created: string[] = [];
  const failures: string[] = [];
  let retries = 0;
  let isRunning = true;
  const attempt = (name: string) => {
    const args = ['topic', 'create', name, '--partitions=1', '--replication-factor=1', '-b', bootstrap];
    return runMilena(args, { anyExit: true, timeoutMs: 60_000 });
  };
  const work = (async () => {
    for (let serial = 0; isRunning; serial += 1) {
      const name = `load-${serial}`;
      for (let tries = 0; ; tries += 1) {
        const { code, stderr } = await attempt(name);
        // on a retry, the topic may exist because an earlier attempt succeeded without a response
        if (code === 0 || (tries > 0 && stderr.includes('TOPIC_ALREADY_EXISTS'))) {
          created.push(name);
          break;
        }
        if (!retriable.test(stderr) || tries === 20) {
          failures.push(`${name}: ${stderr.trim()}`);
          break;
        }
        retries += 1;
        await delay(50);
      }
    }
  })();
  return {
    async stop() {
      isRunning = false;
      await work;
      return { created, failures, retries };
    },
  };
}
