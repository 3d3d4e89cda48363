import { brokerName, topicName } from '@milena/admin-api';
import type { Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { shellWord, sizeText } from '@milena/model';
import { BrokerTiering_State as State } from '@milena/proto/admin/tiered_storage';
import type { PartitionSummary } from '@milena/proto/broker/remote_storage';
import type { StorageReport } from '../tiering/tiered-storage';
import { agreeing, named, partitionsOf, type Finding } from './finding';

/** What follows from each finding about the store. A report has each code once, because others name it as their cause. */
const STORE_EFFECTS = [
  ['OBJECT_STORE_NOT_OWNED', 'Nothing is uploaded or deleted there, so tiered topics do not shrink on the disks.'],
  [
    'OBJECT_STORE_UNAVAILABLE',
    'Tiered topics may not shrink on the disks, and records that are only in the store may not be readable.',
  ],
] as const;
const NOT_OWNED: readonly State[] = [
  State.FOREIGN_OWNER,
  State.AWAITING_RESTORE,
  State.OWNER_MISSING,
  State.DIVERGED,
  State.NOT_SHARED,
  State.READ_ONLY,
];

const SHOW_ERRORS = '`milena cluster tiered-storage` shows the error of each broker.';

/** Describes the problems of the object store, of uploads, and of replicas that need the store. */
export function tieringFindings(image: MetadataImage, reports: readonly StorageReport[]): readonly Finding[] {
  return [
    ...storeFindings(reports),
    ...waitingFindings(reports),
    ...corruptFindings(reports),
    ...uploadFindings(reports),
    ...pauseFindings(image),
    ...retainedFindings(reports),
    ...unexplainedFindings(reports),
    ...deletionFindings(image, reports),
  ];
}

/** Returns the finding about the store as the cause of a failure on these brokers, if it names all of them. */
export function storeCause(reports: readonly StorageReport[]): Pick<Finding, 'cause'> {
  const [code, ...others] = new Set(reports.map(storeCode));
  return code === undefined || others.length > 0 ? {} : { cause: code };
}

/** The sentence with which the action for a full disk begins, given the findings about tiered storage; may be empty. */
export function fullDiskAdvice(image: MetadataImage, findings: readonly Finding[]): string {
  const [anyRemoteLog] = image.remoteLogs();
  if (findings.some(({ code }) => code === 'UPLOADS_DELAYED' || STORE_EFFECTS.some(([each]) => each === code)))
    return 'Tiered topics stay on the disks until they are uploaded, so first fix the uploads, as this report describes. ';
  if (anyRemoteLog === undefined) return '';
  return 'For a tiered topic, `milena topic describe TOPIC` shows how to free disk space without losing records. ';
}

function storeCode({ state, failure }: StorageReport): Finding['code'] | undefined {
  if (NOT_OWNED.includes(state)) return 'OBJECT_STORE_NOT_OWNED';
  if (state === State.WAITING) return undefined;
  // Object stores fail a request now and then, so only a failed retry counts.
  return failure !== undefined && failure.atMs !== failure.sinceMs ? 'OBJECT_STORE_UNAVAILABLE' : undefined;
}

const idsOf = (reports: readonly StorageReport[]): readonly number[] => reports.map(({ brokerId }) => brokerId);

/** Returns the first item of each cause, sorted by cause so that the order changes only with the problems. */
function distinctCauses<Item extends { readonly cause: string }>(items: readonly Item[]): readonly Item[] {
  return items
    .filter(({ cause }, index) => items.findIndex((each) => each.cause === cause) === index)
    .sort((left, right) => (left.cause < right.cause ? -1 : 1));
}

function storeFindings(reports: readonly StorageReport[]): readonly Finding[] {
  return STORE_EFFECTS.flatMap(([code, effect]) => {
    const affected = reports.filter((report) => storeCode(report) === code);
    if (affected.length === 0) return [];
    const obstacles = distinctCauses(affected);
    const problems = obstacles.map(({ cause }) => {
      const brokers = affected.filter((each) => each.cause === cause);
      const urls = [...new Set(brokers.map(({ url }) => url))].join(' or ');
      return `${named('Broker', idsOf(brokers))} cannot use ${urls}, because ${cause}.`;
    });
    const action = [...obstacles.map((each) => each.action), SHOW_ERRORS].join(' ');
    return [{ code, problem: [...problems, effect].join(' '), action, resources: idsOf(affected).map(brokerName) }];
  });
}

/** Adds up one summary of each broker. The result is empty if no broker has such a partition, and has one item otherwise. */
function merged(
  reports: readonly StorageReport[],
  summaryOf: (report: StorageReport) => Plain<PartitionSummary> | undefined,
) {
  const brokers = reports.filter((report) => (summaryOf(report)?.count ?? 0) > 0);
  const summaries = brokers.flatMap((report) => summaryOf(report) ?? []);
  const count = summaries.reduce((sum, summary) => sum + summary.count, 0);
  const topics = [...new Set(summaries.flatMap((summary) => summary.topics))].sort();
  return count === 0 ? [] : [{ brokers, count, topics, resources: topics.map(topicName) }];
}

function waitingFindings(reports: readonly StorageReport[]): readonly Finding[] {
  const remedy = (brokers: readonly StorageReport[]) => ({
    action: `Make the object store readable for ${named('broker', idsOf(brokers))}, or put back the missing object that the broker's log names. The replicas then continue by themselves.`,
    ...storeCause(brokers),
  });
  const leaders = merged(reports, (report) => report.waitingLeaders).map(
    ({ brokers, count, topics, resources }): Finding => {
      const subject = `${partitionsOf(count, topics)} ${agreeing(count, 'has', 'have')}`;
      const problem = `${subject} a leader that must first read the end of the remote log, so clients can neither produce nor consume.`;
      return { code: 'PARTITIONS_OFFLINE', problem, resources, ...remedy(brokers) };
    },
  );
  const followers = merged(reports, (report) => report.waitingFollowers).map(
    ({ brokers, count, topics, resources }): Finding => {
      const subject = `${count} ${agreeing(count, 'replica', 'replicas')} of ${named('topic', topics)}`;
      const problem = `${subject} cannot catch up without the producer state at the end of the remote log.`;
      return { code: 'REPLICAS_AWAIT_OBJECT_STORE', problem, resources, ...remedy(brokers) };
    },
  );
  return [...leaders, ...followers];
}

function corruptFindings(reports: readonly StorageReport[]): readonly Finding[] {
  return merged(reports, (report) => report.corrupt).map(({ topics, resources }) => ({
    code: 'REMOTE_OBJECT_CORRUPT',
    problem: `Objects of ${named('topic', topics)} are corrupt or missing in the object store, so their records can be read only where a broker's disk still has them.`,
    action:
      '`milena topic describe TOPIC` names the objects. `milena topic rebuild-manifest TOPIC` replaces a manifest or a page. ' +
      'Put other objects back from a copy of the bucket, and check that no lifecycle rule deletes objects. ' +
      'Until then, remove no replica of these topics: its disk may have the last copy. ' +
      'To give up their records and all older ones, use `milena topic delete-records`.',
    resources,
  }));
}

function uploadFindings(reports: readonly StorageReport[]): readonly Finding[] {
  return distinctCauses(reports.flatMap(({ delayedUploads }) => delayedUploads)).flatMap(
    ({ cause, action, needsStore }) => {
      const summaryOf = ({ delayedUploads }: StorageReport) =>
        delayedUploads.find((each) => each.cause === cause)?.partitions;
      return merged(reports, summaryOf).map(({ brokers, count, topics, resources }) => ({
        code: 'UPLOADS_DELAYED',
        problem: `The records of ${partitionsOf(count, topics)} stay on the disks because ${cause}.`,
        action: needsStore ? action : `${action} \`milena topic describe TOPIC\` shows the partitions.`,
        resources,
        ...(needsStore && storeCause(brokers)),
      }));
    },
  );
}

function pauseFindings({ remoteStorage, restore }: MetadataImage): readonly Finding[] {
  if (remoteStorage?.isRetentionPaused !== true || restore?.isComplete === false) return [];
  return [
    {
      code: 'RETENTION_PAUSED',
      problem:
        'A restore or a take-over has paused retention, so tiered topics shrink neither on the disks nor in the object store.',
      action:
        'Check the retention of the tiered topics with `milena cluster resume-retention --dry-run`, and then resume it.',
      resources: [],
    },
  ];
}

function retainedFindings(reports: readonly StorageReport[]): readonly Finding[] {
  const logs = reports.flatMap(({ retained }) => retained);
  const [first] = logs.toSorted((left, right) =>
    left.topic === right.topic ? left.partition - right.partition : left.topic < right.topic ? -1 : 1,
  );
  if (first === undefined) return [];
  const topics = [...new Set(logs.map(({ topic }) => topic))].sort();
  const { topic, partition, startOffset, endOffset } = first;
  return [
    {
      code: 'REMOTE_LOG_RETAINED',
      problem: `Tiering is turned off for ${partitionsOf(logs.length, topics)}, but the remote log stays and compaction waits, because a replica is or was down, or lacks records that another one had.`,
      action: `Start all replicas, and let retention delete those records. To give up the ${endOffset - startOffset} offsets of ${topic}-${partition} now, run \`milena topic delete-records ${shellWord(topic)} --partition ${partition} --before-offset ${endOffset}\`.`,
      resources: topics.map(topicName),
    },
  ];
}

function unexplainedFindings(reports: readonly StorageReport[]): readonly Finding[] {
  const sizeOf = (bytesOf: (report: StorageReport) => number): string =>
    sizeText(BigInt(reports.reduce((sum, report) => sum + bytesOf(report), 0)));
  const [segments] = merged(reports, (report) => report.unexplained);
  const topicIds = [...new Set(reports.flatMap(({ unknownTopicIds }) => unknownTopicIds))];
  const parts = [
    segments && {
      problem: `The object store has ${sizeOf((each) => each.unexplainedBytes)} of segments of ${named('topic', segments.topics)} that no manifest refers to, and that may have the only copy of records.`,
      action:
        'Copy the segments that have an `.unexplained` object beside them if you need their records. Brokers delete them after `remote.log.unexplained.retention.ms`.',
    },
    topicIds.length === 0
      ? undefined
      : {
          problem: `The object store has ${sizeOf((each) => each.unknownBytes)} of partitions that this cluster does not tier, with the ${named('topic id', topicIds)}.`,
          action:
            'Brokers never delete the objects of such partitions. If a topic still has that id, as after a quorum recovery, set its `remote.storage.enable=true` and run `milena topic rebuild-manifest TOPIC`. ' +
            'If `milena backup status` lists that id as a deleted topic, `milena topic restore` needs them. ' +
            'Otherwise delete `topics/TOPIC-ID/PARTITION/` yourself when you do not need them.',
        },
  ].filter((part) => part !== undefined);
  if (parts.length === 0) return [];
  const text = (field: 'problem' | 'action'): string => parts.map((part) => part[field]).join(' ');
  return [
    {
      code: 'UNEXPLAINED_OBJECTS',
      problem: text('problem'),
      action: text('action'),
      resources: segments?.resources ?? [],
    },
  ];
}

function deletionFindings(image: MetadataImage, reports: readonly StorageReport[]): readonly Finding[] {
  const names = [...new Set(image.remoteTombstones.values())].sort();
  const failing = reports.filter(({ deletionError }) => deletionError !== '');
  const isAbandoned = image.brokers().every(({ hasRemoteStorage }) => hasRemoteStorage !== true);
  if (names.length === 0 || (failing.length === 0 && !isAbandoned)) return [];
  return [
    {
      code: 'OBJECT_DELETION_FAILING',
      problem: `The objects of the ${named('deleted topic', names)} are not being removed from the object store.`,
      action: isAbandoned
        ? 'Start a broker with `remote.log.storage.system.enable=true` and the former `remote.log.storage.url`.'
        : `Check that the brokers may list and delete objects. ${SHOW_ERRORS}`,
      resources: idsOf(failing).map(brokerName),
      ...storeCause(failing),
    },
  ];
}
