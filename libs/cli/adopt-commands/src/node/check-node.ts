import type { ServerConfig } from '@milena/config-schema';
import { readKafkaLogEnd } from '@milena/kafka-metadata-log';
import { CLEAN_SHUTDOWN_FILE } from '@milena/log-store';
import { compareLogEnds, isUuid, ZERO_UUID } from '@milena/model';
import type { Disk } from '@milena/platform';
import { metadataDir, QUORUM_STATE_FILE } from '@milena/raft-driver';
import { blocker, type Finding } from '../finding';
import type { AdoptionPlan, PlannedNode } from '../plan/adoption-plan';
import { checkReplicas } from './check-replicas';
import { KEPT_DIRECTORY, nodeDirectories, nodeState, readAdoption, readIdentity } from './kept-files';

/**
 * Checks that the directories of a node on this machine can be adopted with the plan. `server` is the node's new
 * configuration, if that is valid. Writes nothing.
 */
export function checkNode(
  disk: Disk,
  plan: AdoptionPlan,
  node: PlannedNode,
  server?: ServerConfig,
): readonly Finding[] {
  const state = nodeState(disk, node);
  if (state === 'undoing') return [blocker(`the undo of node ${node.nodeId} is incomplete; run it again`)];
  if (state === 'adopting' || state === 'adopted') {
    const dirs = state === 'adopted' ? [node.metadataDir] : nodeDirectories(node);
    const isSamePlan = dirs.every((dir) => readAdoption(disk, dir).planId === plan.id);
    return isSamePlan ? [] : [blocker(`the adoption of node ${node.nodeId} began with another plan; use that plan`)];
  }
  const problems = nodeDirectories(node).flatMap((dir) => directoryProblem(disk, plan, node, dir) ?? []);
  if (problems.length > 0) return problems.map((text) => blocker(`node ${node.nodeId}: ${text}`));
  const unread = unreadMetadata(disk, plan, node);
  if (unread !== undefined) return [blocker(`node ${node.nodeId}: ${unread}`)];
  return node.isBroker ? checkReplicas(disk, plan, node, server) : [];
}

/** File times do not reveal a plan that was made from an old copy of a controller's log, or on a clock that is ahead. */
function unreadMetadata(disk: Disk, { kafkaLogEnd }: AdoptionPlan, node: PlannedNode): string | undefined {
  if (kafkaLogEnd === undefined || !node.isController) return undefined;
  const dir = metadataDir(node.metadataDir);
  const own = readKafkaLogEnd(disk, dir);
  if (!own.ok) return own.error.message;
  if (compareLogEnds(own.value, kafkaLogEnd) <= 0) return undefined;
  return `${dir} has records that the plan lacks; copy the logs of the stopped controllers and make the plan again`;
}

function directoryProblem(disk: Disk, plan: AdoptionPlan, node: PlannedNode, dir: string): string | undefined {
  const identity = readIdentity(disk, dir);
  if (identity === undefined || !isUuid(identity.directoryId ?? ZERO_UUID))
    return `${dir} has no usable meta.properties; mount the disk, or finish the undo`;
  if (identity.nodeId !== node.nodeId) return `${dir} belongs to node ${identity.nodeId}`;
  if (identity.clusterId !== plan.clusterId)
    return `${dir} belongs to cluster ${identity.clusterId}, not to ${plan.clusterId}`;
  if (disk.exists(metadataDir(`${dir}/${KEPT_DIRECTORY}`)))
    return `${dir}/${KEPT_DIRECTORY} has the metadata log of an earlier adoption; finish the undo`;
  const marker = `${dir}/${CLEAN_SHUTDOWN_FILE}`;
  if (node.dataDirs.includes(dir) && !disk.exists(marker))
    return `${dir} was not shut down cleanly; start Kafka, let it recover, and stop it with SIGTERM`;
  // Kafka writes the marker at every clean shutdown, and quorum-state at every election.
  const later = [marker, `${metadataDir(dir)}/${QUORUM_STATE_FILE}`].find(
    (path) => disk.exists(path) && disk.modifiedMs(path) > plan.readAtMs + 1,
  );
  return later && `${later} is newer than the plan, so Kafka ran after it; make the plan again`;
}
