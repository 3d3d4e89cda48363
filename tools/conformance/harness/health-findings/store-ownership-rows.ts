// The findings about a store that the cluster may not write to, and about objects that it does not delete.
import { match } from 'node:assert';
import { untilStoreState } from '../tiered-storage/store-operator.ts';
import { startDirectoryStore, type TestStore } from '../tiered-storage/test-store.ts';
import { MIB, untilUploaded } from '../tiered-storage/tiered-topic.ts';
import { clusterOf, type OperatedCluster, type NodeKeys } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

const NOT_OWNED = 'OBJECT_STORE_NOT_OWNED';
const UNKNOWN_TOPIC_ID = 'bm90LW91ci10b3BpYy1pZA';
const UNKNOWN_SEGMENT = `topics/${UNKNOWN_TOPIC_ID}/0/000000000001-0000000000-0123456789abcdef.log`;

let store: TestStore;

const signal = () => new AbortController().signal;
const withoutDryRun = (args: string[]) => args.filter((arg) => arg !== '--dry-run');

async function restartBrokers(operated: OperatedCluster, keys: NodeKeys) {
  for (const id of [1, 2]) await operated.restart(id, keys);
}

/** Writes a heartbeat as another copy of the cluster would, which has run for longer and has then stopped. */
async function diverge(operated: OperatedCluster) {
  await untilStoreState(operated, 'AVAILABLE');
  const key = (await store.objects('clusters/')).findLast((each) => each.key.includes('/heartbeats/'))?.key ?? '';
  const later = key.replace(/(?<=\/)\d{12}(?=-)/, (sequence) => `${Number(sequence) + 100}`.padStart(12, '0'));
  await store.open().put(later, new Uint8Array(), { signal: signal() });
  await untilStoreState(operated, 'DIVERGED');
}

export const storeOwnershipRows: RowGroup = {
  start(startCluster, atEnd) {
    store = startDirectoryStore();
    atEnd(() => store.stop());
    const set = ['follower.fetch.last.tiered.offset.enable=true'];
    return clusterOf(store.clusterOptions({ brokers: 2, set }))(startCluster, atEnd);
  },
  rows: [
    {
      code: NOT_OWNED,
      variant: 'not-shared',
      async produce(operated) {
        await operated.restart(2, { 'remote.log.storage.url': store.url('clsuter') });
        await untilStoreState(operated, 'NOT_SHARED');
      },
      tolerated: ['BACKUP_FAILING'],
      async remedy(operated, finding) {
        match(finding.problem, /because not all brokers see the same object store/);
        match(await operated.follow(finding, /^cluster tiered-storage/), /^Broker 1: .*no object of broker 2/m);
        await operated.restart(2, { 'remote.log.storage.url': store.url() });
      },
    },
    {
      code: NOT_OWNED,
      variant: 'read-only',
      produce: (operated) => restartBrokers(operated, { 'remote.log.storage.read.only': 'true' }),
      tolerated: ['BACKUP_FAILING'],
      async remedy(operated, finding) {
        match(finding.problem, /because `remote.log.storage.read.only` is true/);
        await restartBrokers(operated, { 'remote.log.storage.read.only': 'false' });
      },
    },
    {
      code: NOT_OWNED,
      variant: 'diverged',
      produce: diverge,
      tolerated: ['BACKUP_FAILING'],
      async remedy(operated, finding) {
        match(finding.problem, /because the object store has another history/);
        await operated.follow(finding, /^cluster take-over-store/);
        await operated.follow(finding, /^cluster take-over-store/, { edit: withoutDryRun });
      },
      remaining: ['RETENTION_PAUSED'],
      restore: (operated) => operated.milena(['cluster', 'resume-retention']),
    },
    {
      code: 'RETENTION_PAUSED',
      async produce(operated) {
        await diverge(operated);
        await operated.milena(['cluster', 'take-over-store']);
      },
      async remedy(operated, finding) {
        match(await operated.follow(finding, /^cluster resume-retention/), /still paused/);
        await operated.follow(finding, /^cluster resume-retention/, { edit: withoutDryRun });
      },
    },
    {
      code: 'REMOTE_LOG_RETAINED',
      async produce(operated) {
        const configs = { 'remote.storage.enable': 'true', 'segment.bytes': `${MIB}`, 'min.insync.replicas': '1' };
        await operated.createTopic('disabled', [[1]], configs);
        await operated.produce('disabled', 350);
        await untilUploaded(operated.cluster, 'disabled', 1);
        await operated.milena(['topic', 'reassign', 'disabled', '0=1,2', '--wait']);
        const disabled = ['remote.storage.enable=false', 'remote.log.delete.on.disable=true'];
        await operated.milena(['config', 'set', 'topic', 'disabled', ...disabled]);
      },
      remedy: (operated, finding) => operated.follow(finding, /^topic delete-records/),
    },
    {
      code: 'UNEXPLAINED_OBJECTS',
      async produce(operated) {
        await store.open().put(UNKNOWN_SEGMENT, Buffer.alloc(2_048), { signal: signal() });
        // A running broker looks for such objects only rarely.
        await restartBrokers(operated, {});
      },
      async remedy(_operated, finding) {
        match(finding.problem, new RegExp(`has 2.0 kB of partitions .*${UNKNOWN_TOPIC_ID}`));
        await store.open().delete([UNKNOWN_SEGMENT], signal());
      },
    },
  ],
};
