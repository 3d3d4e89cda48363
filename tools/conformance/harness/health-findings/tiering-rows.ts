// The findings about tiered storage and the backup, with SeaweedFS behind a proxy that injects faults.
import { match } from 'node:assert';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { PartitionTiering } from '@milena/proto/admin/tiered_storage';
import type { Json } from '../clients/admin-messages.ts';
import type { CliOutputs } from '../clients/cli-outputs.ts';
import { produce } from '../clients/kcat.ts';
import { expect, run, until, withDetails } from '../process.ts';
import type { S3Fault } from '../tiered-storage/s3-proxy.ts';
import { startDirectoryStore, startS3Store, type S3Store } from '../tiered-storage/test-store.ts';
import { clusterOf, WITHIN_MS, type OperatedCluster } from './operated-cluster.ts';
import type { Row, RowGroup } from './run-rows.ts';

type Tiering = Json<PartitionTiering>;

const BACKUP_KEY = 'the key of the backups of this test cluster';
const SETTINGS = [
  'admin.health.upload.delay.ms=2000',
  'remote.log.backup.interval.ms=1000',
  'remote.log.backup.retention.ms=0',
  `remote.log.backup.encryption.key=${BACKUP_KEY}`,
];
const TIERED = {
  'remote.storage.enable': 'true',
  'local.retention.ms': '1',
  'segment.bytes': `${1024 * 1024}`,
  'min.insync.replicas': '1',
};
/** This many records of `produce` fill three segments. */
const RECORDS = 350;
const AS_JSON = { edit: (args: string[]) => [...args, '-o', 'json'] };
const UNAVAILABLE = 'OBJECT_STORE_UNAVAILABLE';
/** The store may fail before the objects of the previous row's topic are deleted. */
const EARLIER_DELETION = 'OBJECT_DELETION_FAILING';

let store: S3Store;
/** Undoes what the current row has done. */
let undo = async () => {};

const signal = () => new AbortController().signal;
const heal = async () => void (store.proxy.fault = undefined);

/** Waits until `milena topic describe` shows a tiering of partition 0 that `accepts`, and returns the text output. */
async function untilDescribed(
  operated: OperatedCluster,
  topic: string,
  what: string,
  accepts: (tiering: Tiering) => boolean,
) {
  let last: Tiering | undefined;
  await until(`${topic} ${what}`, WITHIN_MS, async () => {
    const topics: CliOutputs['topic describe'] = JSON.parse(
      await operated.milena(['topic', 'describe', topic, '-o', 'json']),
    );
    last = topics[0]!.partitions[0]!.tiering;
    return last !== undefined && accepts(last);
  }).catch((error: Error) => Promise.reject(withDetails(error, JSON.stringify(last))));
  return operated.milena(['topic', 'describe', topic]);
}

/** Waits until only the active segment is on the disk, and checks that the description then has no trace of a problem. */
async function untilShrunk(operated: OperatedCluster, topic: string) {
  const text = await untilDescribed(operated, topic, 'to shrink', ({ reason, localStartOffset, readErrorMessage }) => {
    return reason === 'REASON_ACTIVE_SEGMENT' && Number(localStartOffset) > 0 && readErrorMessage === '';
  });
  expect(!text.includes('Last failed'), `the description still has an error:\n${text}`);
}

async function createUploaded(operated: OperatedCluster, topic: string) {
  await operated.createTopic(topic, [[1]], TIERED);
  await operated.produce(topic, RECORDS);
  await untilShrunk(operated, topic);
}

/** Replaces an object, or deletes it, until `undo`. */
async function replaceObject(key: string, content?: Buffer) {
  const objects = store.open();
  const original = await until(`the object ${key}`, WITHIN_MS, async () => {
    const result = await objects.get(key, Infinity, signal());
    return result.ok && result.value;
  });
  await (content === undefined ? objects.delete([key], signal()) : objects.put(key, content, { signal: signal() }));
  undo = async () => void (await objects.put(key, original, { signal: signal() }));
}

/** Reads the first record of a topic. Does not fail if that takes longer than `seconds`. */
const readFirst = ({ cluster }: OperatedCluster, topic: string, seconds: number) =>
  run('timeout', [`${seconds}`, 'kcat', '-b', cluster.bootstrap, '-C', '-t', topic, '-o', '0', '-c', '1', '-f', '%o'], {
    anyExit: true,
    timeoutMs: 2 * WITHIN_MS,
  });

/** Writes records in a transaction that stays open until `undo`. */
function openTransaction({ cluster }: OperatedCluster, topic: string, count: number) {
  const settings = ['transactional.id=open', 'transaction.timeout.ms=300000'];
  const options = { settings, flags: ['-m', '60'], anyExit: true, timeoutMs: 4 * WITHIN_MS };
  let stdin: Writable;
  const input = (stream: Writable) => (stdin = stream).write(`${'x'.repeat(9_999)}\n`.repeat(count));
  const producer = produce(cluster.bootstrap, topic, input, options);
  undo = async () => void (stdin.end(), await producer);
}

const brokenStore = (fault: S3Fault, reason: string, cause: RegExp): Row => ({
  code: UNAVAILABLE,
  variant: fault,
  async produce(operated) {
    await operated.createTopic(fault, [[1]], TIERED);
    store.proxy.fault = fault;
    await operated.produce(fault, RECORDS);
  },
  report: [UNAVAILABLE, `UPLOADS_DELAYED < ${UNAVAILABLE}`],
  tolerated: ['BACKUP_FAILING', EARLIER_DELETION],
  async remedy(operated, finding) {
    match(finding.problem, cause);
    const text = await untilDescribed(operated, fault, `to have ${reason}`, (tiering) => tiering.reason === reason);
    match(text, cause);
    const errors = await operated.follow(finding, /^cluster tiered-storage/);
    match(errors, /^Broker 1: .*s3:\/\//m);
    expect(!`${text}${errors}`.includes(`${process.env.AWS_SECRET_ACCESS_KEY}`), 'an error has the secret key');
    await heal();
    await untilShrunk(operated, fault);
  },
});

export const tieringRows: RowGroup = {
  async start(startCluster, atEnd) {
    store = await startS3Store();
    atEnd(() => store.stop());
    return clusterOf(store.clusterOptions({ brokers: 2, set: SETTINGS }))(startCluster, atEnd);
  },
  rows: [
    brokenStore('denied', 'REASON_STORE_DENIED', /because the object store denies access\./),
    brokenStore('reset', 'REASON_STORE_UNREACHABLE', /because the object store cannot be reached\./),
    {
      code: 'UPLOADS_DELAYED',
      async produce(operated) {
        await operated.createTopic('pending', [[1]], TIERED);
        openTransaction(operated, 'pending', RECORDS);
      },
      async remedy(operated, finding) {
        const cause = /because an open transaction holds back their upload\./;
        match(finding.problem, cause);
        match(await untilDescribed(operated, 'pending', 'to be blocked', ({ blocked }) => blocked), cause);
        await operated.follow(finding, /^transaction producers/, { values: { TOPIC: 'pending', PARTITION: 0 } });
        await undo();
        await untilShrunk(operated, 'pending');
      },
    },
    {
      code: 'TOPIC_RESTORE_INCOMPLETE',
      produce: (operated) =>
        operated.createTopic('half', [[1, 2]], {
          'cleanup.policy': 'compact',
          'remote.log.restore.in.progress': 'true',
        }),
      async remedy(operated, finding) {
        await operated.follow(finding, /^topic delete/, { values: { TOPIC: 'half' } });
      },
      // The row's end deletes its topic.
      restore: (operated) => operated.call('TopicService/CreateTopic', { topic: { name: 'topics/half' } }),
    },
    {
      code: 'RECOVERY_POINT_OVERDUE',
      async produce(operated) {
        await operated.createTopic('held', [[1]], TIERED);
        await operated.milena(['backup', 'create', '--wait']);
        openTransaction(operated, 'held', 20);
        // A point is overdue after a minute at the earliest, and the row waits for its finding no longer than that.
        await delay(30_000);
      },
      tolerated: ['UPLOADS_DELAYED'],
      async remedy(operated, finding) {
        const backup: CliOutputs['backup status'] = JSON.parse(
          await operated.follow(finding, /^backup status/, AS_JSON),
        );
        expect(backup.overdue, 'the backup is not overdue');
        match(backup.problems.join(), /held-0.*transaction/);
        await undo();
        await operated.follow(finding, /^backup create --wait/);
      },
    },
    {
      code: 'REMOTE_OBJECT_CORRUPT',
      async produce(operated) {
        await createUploaded(operated, 'lost');
        const { topic } = await operated.call('TopicService/GetTopic', { name: 'topics/lost' });
        const keys = (await store.objects(`topics/${topic!.uid}/`)).map(({ key }) => key);
        await replaceObject(keys.find((key) => key.endsWith('.log'))!);
        await readFirst(operated, 'lost', 3);
      },
      async remedy(operated, finding) {
        const text = await operated.follow(finding, /^topic describe/, { values: { TOPIC: 'lost' } });
        match(text, /Last failed read of \S+-0: .*\.log/);
        await undo();
        expect((await readFirst(operated, 'lost', 60)).stdout === '0', 'the first record is not readable again');
      },
    },
    {
      code: 'REPLICAS_AWAIT_OBJECT_STORE',
      async produce(operated) {
        await createUploaded(operated, 'moved');
        store.proxy.fault = 'denied';
        await operated.milena(['topic', 'reassign', 'moved', '0=1,2']);
      },
      report: [UNAVAILABLE, `REPLICAS_AWAIT_OBJECT_STORE < ${UNAVAILABLE}`],
      tolerated: ['BACKUP_FAILING', EARLIER_DELETION],
      remedy: heal,
    },
    {
      code: 'PARTITIONS_OFFLINE',
      variant: 'remote-log',
      async produce(operated) {
        await createUploaded(operated, 'wiped');
        await operated.stop(1);
        const directory = join(operated.cluster.data, 'broker-1', 'wiped-0');
        rmSync(directory, { recursive: true });
        await operated.start(1);
        // The only replica leads again once the operator has accepted the loss of its local records.
        await operated.stop(1);
        rmSync(join(directory, 'missing-records'));
        store.proxy.fault = 'denied';
        await operated.start(1);
      },
      report: [UNAVAILABLE, `PARTITIONS_OFFLINE < ${UNAVAILABLE}`],
      tolerated: ['BACKUP_FAILING', EARLIER_DELETION],
      async remedy(operated) {
        await heal();
        expect((await readFirst(operated, 'wiped', 60)).stdout === '0', 'the first record is not readable');
      },
    },
    {
      code: 'OBJECT_DELETION_FAILING',
      async produce(operated) {
        await createUploaded(operated, 'deleted');
        store.proxy.fault = ({ operation }) => (operation === 'delete' ? 'denied' : undefined);
        await operated.deleteTopics();
        // Otherwise the backup holds the topic, because its recovery points cannot be deleted either.
        await operated.milena(['backup', 'purge', 'deleted'], 1);
      },
      report: [UNAVAILABLE, `OBJECT_DELETION_FAILING < ${UNAVAILABLE}`],
      tolerated: ['BACKUP_FAILING'],
      remedy: heal,
    },
    {
      code: 'BACKUP_FAILING',
      async produce(operated) {
        store.proxy.fault = 'denied';
        await operated.createTopic('new', [[1, 2]]);
      },
      report: [UNAVAILABLE, `BACKUP_FAILING < ${UNAVAILABLE}`],
      tolerated: [EARLIER_DELETION],
      async remedy(operated, finding) {
        match(await operated.follow(finding, /^backup status/, AS_JSON), /InvalidAccessKeyId/);
        await heal();
        await operated.follow(finding, /^backup create/);
      },
    },
    {
      code: 'OBJECT_STORE_NOT_OWNED',
      produce: () => replaceObject('owner.json', Buffer.from('{"storageId":"other","clusterId":"other"}')),
      tolerated: ['BACKUP_FAILING', EARLIER_DELETION],
      remedy: () => undo(),
    },
  ],
};

export const backupKeyRows: RowGroup = {
  start(startCluster, atEnd) {
    const directory = startDirectoryStore();
    atEnd(() => directory.stop());
    return clusterOf(directory.clusterOptions({ brokers: 2 }))(startCluster, atEnd);
  },
  rows: [
    {
      code: 'BACKUP_WITHOUT_KEY',
      produce: (operated) =>
        operated.call('UserService/SetUserPassword', { name: 'users/alice', password: 'a-long-password' }),
      async remedy(operated) {
        for (const id of [1, 2]) await operated.restart(id, { 'remote.log.backup.encryption.key': BACKUP_KEY });
      },
    },
  ],
};
