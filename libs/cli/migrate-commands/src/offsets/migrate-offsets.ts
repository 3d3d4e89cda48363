import { CommandFailure, printable, printRows, type Column } from '@milena/cli-runtime';
import {
  LOG_ENDS,
  partitionEnds,
  withCluster,
  type ClusterClient,
  type ClusterOptions,
} from '@milena/cli-runtime/kafka';
import { withZookeeper } from '@milena/cli-runtime/zookeeper';
import type { ZookeeperSession } from '@milena/zookeeper-driver';
import { activeGroups, commitOffsets, committedOffsets } from './group-offsets';
import { decideOffset } from './offset-decision';
import { childNames, storedOffsets } from './stored-offsets';

export interface MigrateOffsetsOptions extends ClusterOptions {
  /** Connect string of the ZooKeeper ensemble or shim that has `/consumers`. */
  readonly zookeeper: string;
  readonly zookeeperConfig?: string;
  readonly dryRun?: boolean;
}

/** The outcome for one partition or, without a topic, for an entire group. */
interface Row {
  readonly group: string;
  readonly topic?: string;
  readonly partition?: string;
  readonly action: 'commit' | 'keep' | 'skip';
  readonly offset?: number;
  readonly problem?: string;
}

const COLUMNS: readonly Column<Row>[] = [
  { heading: 'GROUP', cell: ({ group }) => group },
  { heading: 'TOPIC', cell: ({ topic }) => topic ?? '-' },
  { heading: 'PARTITION', cell: ({ partition }) => partition ?? '-' },
  { heading: 'ACTION', cell: ({ action }) => action },
  { heading: 'OFFSET', cell: ({ offset }) => offset ?? '-' },
  { heading: 'PROBLEM', cell: ({ problem }) => problem ?? '' },
];

/** `milena migrate offsets`: commits the offsets in `/consumers` of the named groups, or of all groups. */
export async function migrateOffsets(named: readonly string[], options: MigrateOffsetsOptions): Promise<void> {
  const rows = await withZookeeper({ connect: options.zookeeper, configFile: options.zookeeperConfig }, (session) =>
    withCluster(options, async (cluster) => {
      const groups = await selectGroups(session, named);
      const active = await activeGroups(cluster);
      const results: (readonly Row[])[] = [];
      for (const group of groups) {
        if (active.has(group)) results.push(skipped(group, 'the group has members; stop them first'));
        else results.push(await migrateGroup({ session, cluster }, group, options).catch(skippedBecause(group)));
      }
      return results.flat();
    }),
  );
  await printRows(options.output, rows, COLUMNS);
  if (options.dryRun === true) process.stderr.write('Dry run: no offsets were committed.\n');
  const problems = rows.filter(({ action }) => action === 'skip').length;
  if (problems > 0) throw new CommandFailure(1, `skipped ${problems} of ${rows.length} rows; each names its problem`);
}

async function selectGroups(session: ZookeeperSession, named: readonly string[]): Promise<readonly string[]> {
  const all = await childNames(session, '/consumers');
  if (all.length === 0)
    throw new CommandFailure(3, "there are no groups in /consumers; check that --zookeeper includes Kafka's chroot");
  const unknown = named.find((group) => !all.includes(group));
  if (unknown !== undefined) throw new CommandFailure(3, `group ${printable(unknown)}: not found in /consumers`);
  return named.length > 0 ? [...new Set(named)] : all;
}

function skipped(group: string, problem: string): readonly Row[] {
  return [{ group, action: 'skip', problem }];
}

/** The failure of one group, such as a denied read, does not stop the others. */
function skippedBecause(group: string): (error: unknown) => readonly Row[] {
  return (error) => {
    // After a lost connection or a timeout, every further group would wait and fail in the same way.
    if (!(error instanceof CommandFailure) || error.exitCode === 124 || error.message.includes(': ConnectionLoss'))
      throw error;
    return skipped(group, error.message);
  };
}

async function migrateGroup(
  { session, cluster }: { readonly session: ZookeeperSession; readonly cluster: ClusterClient },
  group: string,
  { dryRun }: MigrateOffsetsOptions,
): Promise<readonly Row[]> {
  if ((await childNames(session, `/consumers/${group}/ids`)).length > 0)
    return skipped(group, `consumers are registered in /consumers/${group}/ids; stop them first`);
  const stored = await storedOffsets(session, group);
  if (stored.length === 0) return [];
  const topics = [...new Set(stored.map(({ topic }) => topic))];
  const starts = await partitionEnds(cluster, topics, LOG_ENDS.start);
  const ends = await partitionEnds(cluster, topics, LOG_ENDS.end);
  const committed = await committedOffsets(cluster, group);
  const rows = stored.map((each) => {
    const { topic, partition } = each;
    const decision = decideOffset(each, {
      committed: committed.get(`${topic}/${partition}`),
      logStart: starts.get(topic)?.get(Number(partition)),
      logEnd: ends.get(topic)?.get(Number(partition)),
    });
    return { group, topic, partition, ...decision };
  });
  const commits = rows.flatMap((row) => (row.action === 'commit' ? [row] : []));
  if (dryRun !== true) await commitOffsets(cluster, group, commits);
  return rows;
}
