import type { RegisterBrokerRecord } from '@milena/metadata';
import { offset, uuidFromBytes } from '@milena/model';
import { readBrokerBody } from '@milena/zookeeper';
import { CorruptZnode, readZnode, type FoundZnode } from './cluster-znodes';

const UUID_BYTES = 16;

/**
 * Converts /brokers/ids/N into a broker registration. The broker is alive while the znode exists. The znode's czxid is
 * the broker epoch and also yields the incarnation id. ZooKeeper holds no log directories: each broker picks its own.
 * Throws `CorruptZnode`.
 */
export function registeredBroker(znode: FoundZnode): RegisterBrokerRecord {
  const id = znode.path.slice(znode.path.lastIndexOf('/') + 1);
  if (!/^\d{1,9}$/.test(id)) throw new CorruptZnode(znode.path, 'znode name is not a broker id');
  const { czxid } = znode.stat;
  const incarnation = Buffer.alloc(UUID_BYTES);
  incarnation.writeBigInt64BE(BigInt(czxid), UUID_BYTES - 8);
  return {
    type: 'RegisterBrokerRecord',
    brokerId: Number(id),
    brokerEpoch: offset(czxid),
    incarnationId: uuidFromBytes(incarnation),
    ...readZnode(znode, readBrokerBody),
    fenced: false,
    inControlledShutdown: false,
    logDirectories: [],
  };
}
