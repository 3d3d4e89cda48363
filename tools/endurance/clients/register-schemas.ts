// Registers and deletes schemas at every instance of the schema registry at once, and reads each at another instance.
import { Agent } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../../conformance/harness/message-of.ts';
import { SchemaLedger, type Instance } from '../../conformance/harness/schema-ledger.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { History } from '../history.ts';

/**
 * Starts one client for each instance. `flows` are those of history.ts in which they make progress, and `audit` stops them
 * and checks all instances against all responses.
 * @param intervalMs The current time between the starts of two rounds.
 */
export function registerSchemas(cluster: Cluster, history: History, intervalMs: () => number) {
  const agent = new Agent({ keepAlive: true });
  const nodes = cluster.withRole('registry');
  const instances = nodes.map(({ host }): Instance => async (method, path, json) => {
    const { status, text } = await cluster.operator.request(`https://${host.address}:8081${path}`, {
      agent,
      method,
      json,
    });
    return { status, body: JSON.parse(text) };
  });
  const ledger = new SchemaLedger((message) => history.report('violation', 'schema registry', message));
  const names = nodes.map(({ name }) => `client of ${name}`);
  let isStopped = false;
  const running = instances.map(async (instance, index) => {
    while (!isStopped) {
      const sentAt = Date.now();
      try {
        await ledger.addVersion(instance);
        await ledger.addSubject(instance, instances[(index + 1) % instances.length]!);
        history.add({ type: 'schema', client: names[index]!, at: Date.now(), sentAt });
      } catch (error) {
        history.report('error', names[index]!, messageOf(error));
      }
      // The clients begin their rounds together, so that their writes conflict.
      await delay(intervalMs() - (Date.now() % intervalMs()));
    }
  });
  return {
    flows: names.map((name) => `${name} registers schemas`),
    async audit() {
      isStopped = true;
      await Promise.all(running);
      await Promise.all(instances.map((instance) => ledger.verify(instance)));
    },
  };
}
