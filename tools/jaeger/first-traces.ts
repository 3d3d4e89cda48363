// The requests that give a new cluster its first traces, and the searches that find those traces in Jaeger.
import { adminCallers } from '../conformance/harness/clients/admin-callers.ts';
import { milena } from '../conformance/harness/cluster.ts';
import { run } from '../conformance/harness/process.ts';

export const TOPIC = 'orders';

/**
 * The search for each trace's root span. A lost attempt at an election has a trace too, which the tag excludes.
 */
export const SEARCHES: Record<string, { role: string; operation: string; tags?: Record<string, string> }> = {
  election: { role: 'controller', operation: 'controller election', tags: { 'milena.election.outcome': 'elected' } },
  'create-topic': { role: 'gateway', operation: 'CreateTopic' },
  produce: { role: 'broker', operation: 'kafka Produce' },
};

/** Creates a topic with three replicas through the gateway whose HTTP listener is at `http` (`host:port`). */
export function createTopic(http: string, name = TOPIC) {
  const topic = { name: `topics/${name}`, partitionCount: 1, replicationFactor: 3 };
  return adminCallers['JSON over HTTP']({ http })('TopicService/CreateTopic', { topic });
}

/** Returns the node id of the quorum's leader, as the gateway at `http` (`host:port`) reports it. */
export async function quorumLeader(http: string) {
  const { quorum } = await adminCallers['JSON over HTTP']({ http })('QuorumService/GetQuorum', {});
  return quorum?.leaderId;
}

/** Produces one record with acks=all. `bootstrap` is `host:port,...`. */
export function produce(bootstrap: string) {
  const args = [milena, 'produce', TOPIC, '--acks', 'all', '--bootstrap-server', bootstrap];
  return run(process.execPath, args, { input: 'hello\n' });
}
