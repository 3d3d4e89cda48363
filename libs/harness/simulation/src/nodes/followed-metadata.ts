import type { Registrar } from '@milena/broker-server';
import { withoutDynamicConfigs, type ServerConfig } from '@milena/config-schema';
import type { BrokerListener } from '@milena/metadata';
import type { Endpoint, Uuid } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { createRaftDriver, type MetadataLog } from '@milena/raft-driver';
import type { ProcessIncarnation } from '../machine';
import { withMethods } from '../with-methods';

/** The parts of a broker incarnation that its metadata source needs. */
export interface FollowingBroker {
  readonly incarnation: ProcessIncarnation;
  readonly nodeId: number;
  readonly clusterId: Uuid;
  readonly directoryId: Uuid;
  readonly dir: string;
  readonly listeners: readonly BrokerListener[];
  readonly server: ServerConfig;
  /** The broker's inter-broker listener. */
  readonly peers: ServiceHost;
  /** The controllers of the KRaft quorum; none in ZooKeeper mode, unless the broker takes part in a migration. */
  readonly controllers: readonly Endpoint[];
  readonly onFatal: (error: unknown) => void;
}

/** A broker's metadata source, with its registrar if it does not register with the active controller. */
export interface FollowedMetadata {
  readonly metadataLog: MetadataLog;
  readonly registrar?: Registrar;
  /** Called once the inter-broker listener accepts requests. */
  start(): Promise<void>;
}

/** Creates a broker's metadata source: the KRaft quorum, or the controller broker in ZooKeeper mode. */
export type FollowMetadata = (broker: FollowingBroker) => FollowedMetadata;

/** Returns the metadata source of KRaft mode: the broker observes the quorum's metadata log. */
export function followQuorum(controllers: readonly Endpoint[]): FollowMetadata {
  return ({ incarnation, nodeId, clusterId, directoryId, dir, server, onFatal }) => {
    const metadataLog = createRaftDriver({
      platform: incarnation.platform,
      nodeId,
      directoryId,
      clusterId,
      role: 'observer',
      logDir: dir,
      connector: incarnation.network.connector,
      bootstrapServers: controllers,
      logConfig: {
        segmentBytes: 16 * 1024,
        segmentIndexBytes: withoutDynamicConfigs(server).number('log.index.size.max.bytes'),
      },
      onFatal,
      serviceHost: undefined,
      voterAccess: undefined,
    });
    return { metadataLog, start: () => metadataLog.start() };
  };
}

/**
 * Calls `look` before each committed batch. A broker that catches up applies many batches in one event, and a batch may
 * undo the effect of the previous one.
 */
export function withCheckBeforeBatches(metadataLog: MetadataLog, look: () => void): MetadataLog {
  return withMethods(metadataLog, {
    subscribe(listener) {
      const onCommitted: typeof listener.onCommitted = (batch) => {
        look();
        return listener.onCommitted(batch);
      };
      metadataLog.subscribe(withMethods(listener, { onCommitted }));
    },
  });
}
