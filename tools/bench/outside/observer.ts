import { MetadataFollower } from '@milena/metadata-follower';
import { createRaftDriver, formatStorage, readMetaProperties } from '@milena/raft-driver';

type DriverOptions = Parameters<typeof createRaftDriver>[0];

interface Options extends Pick<DriverOptions, 'platform' | 'connector' | 'clusterId'> {
  directory: string;
  endpoints: NonNullable<DriverOptions['bootstrapServers']>;
}

const nodeId = 999;

/** Starts a metadata log observer that counts partitions and their leaders from each delta. */
export async function startObserver({ platform, connector, clusterId, directory, endpoints }: Options) {
  const voters = { kind: 'none' } as const;
  await formatStorage({ platform, logDirs: [directory], metadataLogDir: directory, clusterId, nodeId, voters });
  const meta = readMetaProperties(platform.disk, directory);
  if (meta === undefined) throw new Error(`no meta.properties in ${directory}`);
  const metadataLog = createRaftDriver({
    platform,
    nodeId,
    directoryId: meta.directoryId,
    clusterId,
    role: 'observer',
    logDir: directory,
    connector,
    serviceHost: undefined,
    voterAccess: undefined,
    bootstrapServers: endpoints,
    onFatal(error) {
      throw error;
    },
  });
  const led = new Map<number | undefined, number>();
  const count = (broker: number | undefined, by: number) => led.set(broker, (led.get(broker) ?? 0) + by);
  const observer = {
    metadataLog,
    partitions: 0,
    appliedOffset: -1,
    ledBy: (brokerId: number) => led.get(brokerId) ?? 0,
  };
  const follower = new MetadataFollower({
    platform,
    metadataLog,
    publishFrom: undefined,
    onLeaderChange() {},
    onCommittedLeaderChange() {},
    onLocalReplayDone: undefined,
    publish(delta, image, at) {
      for (const [topicId, indexes] of delta.changedTopics) {
        for (const index of indexes) {
          const before = delta.base.partition(topicId, index);
          if (before === undefined) observer.partitions += 1;
          else count(before.leader, -1);
          count(image.partition(topicId, index)?.leader, 1);
        }
      }
      observer.appliedOffset = at.lastOffset;
    },
  });
  follower.start();
  await metadataLog.start();
  return observer;
}
