import { CommandFailure } from '@milena/cli-runtime';
import { withZookeeper } from '@milena/cli-runtime/zookeeper';
import { planUndo } from '@milena/kafka-metadata-log';
import type { MetadataRecord } from '@milena/metadata';
import { compareLogEnds, configBoolean } from '@milena/model';
import type { Disk } from '@milena/platform';
import { UnreadableMetadataLog } from '@milena/raft-driver';
import { openZnodes, securedZnodes } from '@milena/zookeeper-controller';
import type { AdoptOptions } from '../adopt-options';
import { blocker, isBlocker, note, reportText, type Finding } from '../finding';
import { nodeState } from '../node/kept-files';
import { withLocks } from '../node/with-locks';
import { planRecords, readPlan, type AdoptionPlan, type PlannedNode } from '../plan/adoption-plan';
import { readPropertiesFile } from '../plan/kafka-node';
import { configFileBlockers } from './config-file-blockers';
import { controllerDirectories } from './controller-directories';
import { copyLog } from './copy-log';
import { imageOf, type KafkaStore } from './kafka-store';
import { kraftStore } from './kraft-store';
import { absentReplicas, directoryBlockers } from './node-blockers';
import { latestLog, milenaLog, type ReplayedLog } from './node-logs';
import { guardNode, removeKeptFiles, returnNode } from './return-node';
import { isMetadataReturned, markMetadataReturned, resetUndoDirectory, savedMilenaLog } from './undo-directory';
import { zookeeperStore } from './zookeeper-store';

interface Undo {
  readonly disk: Disk;
  readonly plan: AdoptionPlan;
  readonly options: AdoptOptions;
  /** The nodes on this machine that are not Kafka's. */
  readonly pending: readonly PlannedNode[];
}

/**
 * `milena adopt --undo`. Each step is durable before the next begins, so the command can be repeated after a crash:
 * 1. Guard this machine's nodes, so that neither Kafka nor Milena starts on them.
 * 2. Once for the cluster: update Kafka's metadata from Milena's, and record that in the plan directory.
 * 3. Give each node's directories back.
 */
export async function undoAdoption(disk: Disk, options: AdoptOptions): Promise<void> {
  if (options.controllers !== undefined || options.set.length > 0)
    throw new CommandFailure(2, '--controllers and --set do not apply to --undo');
  const plan = readPlan(disk, options.plan);
  const local = plan.nodes.filter((node) => nodeState(disk, node) !== 'elsewhere');
  if (local.length === 0) throw new CommandFailure(3, 'no node of the plan has its log directories on this machine');
  const undo = { disk, plan, options, pending: local.filter((node) => nodeState(disk, node) !== 'kafka') };
  await withLocks(disk, undo.pending, options.execute, async (inUse) => {
    report(inUse);
    report(undo.pending.flatMap((node) => [...directoryBlockers(disk, plan.id, node)].map(blocker)));
    const adopted = local.filter((node) => nodeState(disk, node) === 'adopted');
    report([...configFileBlockers(disk, { plan, planDir: options.plan, files: options.config }, adopted)].map(blocker));
    if (isMetadataReturned(disk, options.plan)) await begin(undo, replayed(disk, [savedMilenaLog(options.plan)]), []);
    else if (undo.pending.length > 0) await returnMetadata(undo);
    if (!options.execute)
      return void process.stdout.write('Dry run: no blockers. Add --execute to undo the adoption.\n');
    for (const node of local) {
      await (undo.pending.includes(node) ? returnNode(disk, options.plan, node) : removeKeptFiles(disk, node));
      process.stdout.write(`Node ${node.nodeId} is Kafka's again. When all nodes are, start Kafka.\n`);
    }
  });
}

async function returnMetadata(undo: Undo): Promise<void> {
  const { disk, plan, options } = undo;
  const controllers = controllerDirectories(disk, plan, options.controllerDir);
  const unseen = plan.nodes.filter(({ nodeId, isController }) => isController && !controllers.has(nodeId));
  if (unseen.length > 0) {
    // Any controller may have the last committed records.
    const text = `the metadata cannot be compared without controller ${unseen.map(({ nodeId }) => nodeId).join(', ')}`;
    const hint =
      'pass a copy of each metadata directory with --controller-dir, or the plan directory from the machine that had them';
    return report([(options.execute ? blocker : note)(`${text}; ${hint}`)]);
  }
  const milena = replayed(
    disk,
    [...controllers.values()].map((directory) => milenaLog(disk, directory)),
  );
  if (milena === undefined) {
    // Milena has never run, so Kafka's metadata is still correct.
    await begin(undo, undefined, []);
    if (options.execute) resetUndoDirectory(disk, options.plan);
  } else {
    await withKafkaStore(undo, controllers, (store) => updateKafka(undo, milena, store));
  }
  if (options.execute) await markMetadataReturned(disk, options.plan);
}

async function updateKafka(undo: Undo, milena: ReplayedLog, store: KafkaStore): Promise<void> {
  const { disk, plan, options } = undo;
  const brokerIds = plan.nodes.filter(({ isBroker }) => isBroker).map(({ nodeId }) => nodeId);
  const adopted = imageOf(planRecords(plan));
  const { records, lost, blockers } = planUndo({
    milena: milena.image,
    kafka: store.image,
    kafkaLevel: store.level,
    adopted,
    brokerIds,
  });
  await begin(undo, milena, [note(summary(records)), ...lost.map(note), ...blockers.map(blocker)]);
  if (!options.execute) return;
  resetUndoDirectory(disk, options.plan);
  await copyLog(disk, { from: milena.path, to: savedMilenaLog(options.plan) });
  await store.write(records);
}

function withKafkaStore(
  { disk, plan, options }: Undo,
  controllers: ReadonlyMap<number, string>,
  use: (store: KafkaStore) => Promise<void>,
): Promise<void> {
  if (plan.zookeeperConnect === undefined) return use(kraftStore(disk, options.plan, controllers));
  const [configFile] = options.config;
  const isSecured =
    configFile !== undefined && configBoolean(readPropertiesFile(disk, configFile)?.get('zookeeper.set.acl')) === true;
  return withZookeeper({ connect: plan.zookeeperConnect, configFile }, async (session) =>
    use(await zookeeperStore(session, plan.clusterId, isSecured ? securedZnodes : openZnodes)),
  );
}

/** Checks this machine's nodes against the metadata that Kafka gets, reports, and guards the nodes unless in a dry run. */
async function begin(
  { disk, options, pending }: Undo,
  milena: ReplayedLog | undefined,
  findings: readonly Finding[],
): Promise<void> {
  const adopted = pending.filter((node) => nodeState(disk, node) === 'adopted');
  const problems = adopted.flatMap((node) => {
    const own = replayed(disk, [milenaLog(disk, node.metadataDir)]);
    if (
      own !== undefined &&
      (milena === undefined || compareLogEnds(own.image.provenance, milena.image.provenance) > 0)
    )
      return [
        `node ${node.nodeId} has newer metadata than the controllers' logs that the undo uses; stop every node before you copy those`,
      ];
    return milena === undefined ? [] : [...absentReplicas(disk, node, milena.image)];
  });
  report([...findings, ...problems.map(blocker)]);
  if (options.execute) for (const node of pending) await guardNode(disk, node);
}

function replayed(disk: Disk, paths: readonly (string | undefined)[]): ReplayedLog | undefined {
  try {
    return latestLog(disk, paths);
  } catch (cause) {
    if (cause instanceof UnreadableMetadataLog) throw new CommandFailure(1, cause.message, { cause });
    throw cause;
  }
}

/** Prints findings. Throws a CommandFailure if one is a blocker. */
function report(findings: readonly Finding[]): void {
  process.stdout.write(reportText(findings));
  const blockers = findings.filter(isBlocker).length;
  if (blockers > 0) throw new CommandFailure(1, `the undo has ${blockers} blocker(s); nothing was changed`);
}

function summary(records: readonly MetadataRecord[]): string {
  const count = (type: RegExp): number => records.filter((record) => type.test(record.type)).length;
  const topics = `${count(/^Topic/)} new topic(s), ${count(/^RemoveTopic/)} deleted topic(s), ${count(/^Partition/)} partition state(s)`;
  const access = `${count(/AccessControl/)} ACL(s), ${count(/Scram/)} SCRAM credential(s)`;
  return `Kafka's metadata gets ${topics}, and changes of ${count(/^Config/)} config(s), ${access} and ${count(/Quota/)} quota(s)`;
}
