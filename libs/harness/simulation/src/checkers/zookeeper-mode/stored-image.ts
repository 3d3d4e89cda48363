import {
  createSnapshotDelta,
  emptyImage,
  type MetadataImage,
  type PartitionRecord,
  type ZnodesImage,
} from '@milena/metadata';
import { ZERO_UUID, type Uuid } from '@milena/model';
import { readPartitionStateBody } from '@milena/zookeeper';
import { ClusterZnodes, loadCluster } from '@milena/zookeeper-controller';

/** Returns the metadata that a newly elected controller would load from the znodes below the chroot, with the stored ISRs. */
export function storedImage(znodes: ZnodesImage, chroot: string): MetadataImage {
  const paths = [...znodes.paths()].filter((path) => path.startsWith(`${chroot}/`)).sort();
  const found = paths.map((path) => {
    const { data, czxid, mzxid, version } = znodes.existing(path);
    return { path: path.slice(chroot.length), data, stat: { czxid, mzxid, version } };
  });
  const delta = createSnapshotDelta(emptyImage, emptyImage.provenance);
  const cluster = new ClusterZnodes(found);
  const names = new Map<Uuid, string>();
  for (const record of loadCluster(cluster, () => ZERO_UUID).records) {
    if (record.type === 'TopicRecord') names.set(record.topicId, record.name);
    delta.load(record.type === 'PartitionRecord' ? withStoredIsr(cluster, names.get(record.topicId), record) : record);
  }
  return delta.apply();
}

/** The load removes a restarted broker from the ISR, which is a change that no controller has written yet. */
function withStoredIsr(cluster: ClusterZnodes, topic: string | undefined, record: PartitionRecord): PartitionRecord {
  const znode = cluster.find(`/brokers/topics/${topic}/partitions/${record.partitionId}/state`);
  if (znode === undefined) return record;
  const isr = readPartitionStateBody(znode.data).isr.filter((id) => record.replicas.includes(id));
  return { ...record, isr, partitionEpoch: znode.stat.version };
}
