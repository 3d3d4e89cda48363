import type { BrokerConfig } from '@milena/broker-lifecycle';
import type { Offset } from '@milena/model';
import type { Connector, Platform } from '@milena/platform';
import type { ReplicationThrottles } from '../throttle/replication-throttles';
import { ReplicaFetchers } from './replica-fetchers';

export interface BrokerFetchersOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly connector: Connector;
  readonly throttles: ReplicationThrottles;
  readonly brokerEpoch: () => number;
  /** Runs the handling of one response, deferring the completion of delayed fetches until it has finished. */
  readonly together: <T>(work: () => T) => T;
}

/** Creates a broker's replica fetchers with the limits from its `replica.fetch.*` configuration. */
export function createReplicaFetchers(options: BrokerFetchersOptions): ReplicaFetchers {
  const { platform, config, connector, brokerEpoch, throttles, together } = options;
  const { server, nodeId, clusterId, interBrokerListenerName } = config;
  return new ReplicaFetchers({
    ...platform,
    clusterId,
    nodeId,
    connector,
    throttles,
    interBrokerListenerName,
    brokerEpoch: () => brokerEpoch() as Offset,
    limits: {
      waitMaxMs: Math.max(0, server.number('replica.fetch.wait.max.ms')),
      minBytes: Math.max(0, server.number('replica.fetch.min.bytes')),
      maxBytes: server.number('replica.fetch.max.bytes'),
      responseMaxBytes: server.number('replica.fetch.response.max.bytes'),
      backoffMaxMs: server.number('replica.fetch.backoff.ms'),
      isFramed: server.string('replica.fetch.transport') === 'framed',
    },
    bytesIn: platform.meter.counter(
      'kafka_server_brokertopicmetrics_replicationbytesin_total',
      'Bytes of record batches received from partition leaders.',
    ),
    together,
  });
}
