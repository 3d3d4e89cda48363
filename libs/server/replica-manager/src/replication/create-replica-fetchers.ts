import type { BrokerConfig } from '@milena/broker-lifecycle';
import type { Offset } from '@milena/model';
import type { Connector, Platform } from '@milena/platform';
import { ReplicaFetchers } from './replica-fetchers';

/** What a broker's fetchers are made from. */
export interface BrokerFetchersOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly connector: Connector;
  readonly brokerEpoch: () => number;
  /** Runs the work of one answer, so that what it causes is told together. */
  readonly together: <T>(work: () => T) => T;
}

/** The fetchers of a broker, with the limits that its configuration gives them. */
export function createReplicaFetchers(options: BrokerFetchersOptions): ReplicaFetchers {
  const { platform, config, connector, brokerEpoch, together } = options;
  const { server, nodeId, clusterId, interBrokerListenerName } = config;
  return new ReplicaFetchers({
    ...platform,
    clusterId,
    nodeId,
    connector,
    interBrokerListenerName,
    brokerEpoch: () => brokerEpoch() as Offset,
    limits: {
      waitMaxMs: Math.max(0, server.number('replica.fetch.wait.max.ms')),
      minBytes: Math.max(0, server.number('replica.fetch.min.bytes')),
      maxBytes: server.number('replica.fetch.max.bytes'),
      responseMaxBytes: server.number('replica.fetch.response.max.bytes'),
      backoffMaxMs: server.number('replica.fetch.backoff.ms'),
    },
    together,
  });
}
