import { loadConfig, type NodeConfig } from '@milena/config';
import { encodeMetadataRecord, type MetadataRecord } from '@milena/metadata';
import { offset, timestampMs, type Endpoint } from '@milena/model';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import type { MetadataLogListener, RaftDriver } from '@milena/raft-driver';
import { createGrpcConnector } from '@milena/rpc';
import type { ServiceNode } from '@milena/service-process';

export const connector = createGrpcConnector();
export const outputs = { logger: silentLogger, tracer: noTracer, meter: noMeter };

/** Polls once per event loop iteration until a condition holds. */
export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + 10_000;
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error('it did not happen in time');
    await new Promise((resolve) => setImmediate(resolve));
  }
}

export function configOf(dir: string, ports: { grpc: number; http: number }, more: readonly string[] = []): NodeConfig {
  const overrides = [
    ...more,
    'process.roles=gateway',
    'node.id=201',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=127.0.0.1:1',
    `log.dirs=${dir}`,
    `admin.listeners=GRPC://127.0.0.1:${ports.grpc},HTTP://127.0.0.1:${ports.http}`,
  ];
  const loaded = loadConfig({ environment: {}, hostname: 'h', overrides });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  return loaded.config;
}

/** A node whose metadata log starts with `initial`, grows by `commit`, and is healthy while `quorum.isLive` is true. */
export function scriptedNode(quorum: { isLive: boolean }, endpoint: Endpoint, initial: readonly MetadataRecord[]) {
  let end = 0;
  let listener: MetadataLogListener | undefined;
  const commit = (records: readonly MetadataRecord[]): void => {
    end += records.length;
    listener?.onCommitted({
      baseOffset: offset(end - records.length),
      lastOffset: offset(end - 1),
      epoch: 1,
      timestamp: timestampMs(0),
      records: records.map(encodeMetadataRecord),
    });
  };
  const metadataLog: Partial<RaftDriver> = {
    subscribe(subscribed) {
      listener = subscribed;
      commit(initial);
    },
    leader: () => ({ leaderId: 101, epoch: 1, endpoint }),
    health: () => quorum.isLive,
    isAheadOfRecovery: () => false,
    highWatermark: () => offset(end),
    leaderHighWatermark: () => offset(end),
  };
  const node: ServiceNode = {
    platform: createNodePlatform(outputs),
    connector,
    metadataLog: metadataLog as RaftDriver,
    clusterId: () => Promise.resolve('cluster'),
  };
  return { ...node, commit };
}
