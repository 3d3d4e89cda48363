// A cluster on which every page of the console has something to show.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { startCluster, type ClusterOptions, type Cluster } from '../cluster.ts';
import { portOf } from '../port-of.ts';

const SETTINGS = [
  'admin.docs.url=http://docs.example/milena',
  'admin.trace.url.template=http://jaeger.example/trace/{trace_id}',
  'group.initial.rebalance.delay.ms=0',
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS',
];

/**
 * Runs `work` with three controllers, three brokers, a gateway, a ZooKeeper shim and a schema registry, with an authorizer and tracing.
 */
export async function withConsoleCluster(options: ClusterOptions, work: (cluster: Cluster) => Promise<void>) {
  // Records have trace ids only while tracing is on. This collector discards the spans.
  const collector = createServer((request, response) => request.resume().on('end', () => response.end()));
  await once(collector.listen(0, '127.0.0.1').unref(), 'listening');
  const port = portOf(collector);
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}` };
  const cluster = await startCluster({ gateways: 1, shims: 1, registries: 1, set: SETTINGS, env, ...options });
  try {
    await work(cluster);
  } finally {
    await cluster.stop();
    collector.close();
  }
}
