// The requests that give a new cluster its first traces, and the searches that find those traces in Jaeger.
import { adminCallers, adminPackage } from '../conformance/harness/clients/admin-callers.mjs';
import { milena } from '../conformance/harness/cluster.mjs';
import { run } from '../conformance/harness/process.mjs';
import { SERVICES } from '../conformance/harness/tracing/traced-cluster.mjs';

export const TOPIC = 'orders';

/** The service and operation of each trace's root span. */
export const SEARCHES = {
  election: { service: SERVICES.controller, operation: 'controller election' },
  'create-topic': { service: SERVICES.gateway, operation: `${adminPackage}.TopicService/CreateTopic` },
  produce: { service: SERVICES.broker, operation: 'kafka Produce' },
};

/** Creates a topic with three replicas through the gateway whose HTTP listener is at `http` (`host:port`). */
export function createTopic(http) {
  const topic = { name: `topics/${TOPIC}`, partitionCount: 1, replicationFactor: 3 };
  return adminCallers['JSON over HTTP']({ http })('TopicService/CreateTopic', { topic });
}

/** Produces one record with acks=all. `bootstrap` is `host:port,...`. */
export function produce(bootstrap) {
  const args = [milena, 'produce', TOPIC, '--acks', 'all', '--bootstrap-server', bootstrap];
  return run(process.execPath, args, { input: 'hello\n' });
}
