import { brokerAdminRpcs, replaceSchemasTopicRpc } from '@milena/cluster-protocol';
import type { TopicImage } from '@milena/metadata';
import { failure, NO_NODE, success, ZERO_UUID, type Result } from '@milena/model';
import { describeSource } from '../source/describe-source';
import { changeMirrors } from './change-mirrors';
import type { Round } from './round';
import { withoutIdMessage } from './sync-topics';

const TIMEOUT_MS = 5_000;

/**
 * Makes sure that the topic of the schema registry is a mirror, which preserves all schema ids. The step that creates
 * topics does that unless a local registry has created the topic, which is then replaced if it has never had a record.
 */
export async function claimSchemasTopic(round: Round): Promise<Result<void>> {
  const { link, config, client } = round;
  const name = config.server.string('schema.registry.topic');
  const image = round.image();
  const local = image.topicByName(name);
  const mirror = local && image.mirrorTopic(local.id);
  if (mirror?.linkId === link.id) return success(undefined);
  const rejected = (reason: string) =>
    failure('POLICY_VIOLATION', `Cannot mirror schemas: ${reason}, or update the link with --no-schemas.`);
  if (mirror !== undefined) return rejected(`topic '${name}' comes from another link. Delete the topic`);
  const source = await describeSource(client, [name]);
  if (!source.ok) return source;
  const found = source.value.topics.get(name) ?? failure('UNKNOWN_TOPIC_OR_PARTITION', 'it is not listed');
  if (!found.ok) {
    const advice = "Set schema.registry.topic to the name of the source's topic, and allow the link's user to read it";
    return rejected(`the source does not show topic '${name}' (${found.error.code}). ${advice}`);
  }
  if (found.value.id === ZERO_UUID) return failure('UNSUPPORTED_VERSION', withoutIdMessage(name));
  if (local === undefined) return success(undefined);
  const isEmpty = await client.retry(() => hasNeverHadRecords(round, local, image.provenance.offset), round);
  if (!isEmpty.ok) return failure(isEmpty.error.code, `Cannot check topic '${name}': ${isEmpty.error.message}`);
  if (!isEmpty.value) {
    const advice = `Export them, stop the schema registries and delete topic '${name}'`;
    return rejected(`this cluster has schemas of its own, whose ids the source also uses. ${advice}`);
  }
  const request = { linkId: link.id, linkVersion: link.version, topicId: local.id, sourceTopicId: found.value.id };
  const replaced = await changeMirrors(round, replaceSchemasTopicRpc, request);
  if (!replaced.ok) return failure(replaced.error.code, `Cannot replace topic '${name}': ${replaced.error.message}`);
  round.platform.logger.info('replaced the empty schemas topic with a mirror', { link: link.name, topic: name });
  return success(undefined);
}

/** The result lasts only if the leader has applied the link, at or before `metadataOffset`, and so rejects writes. */
async function hasNeverHadRecords(round: Round, topic: TopicImage, metadataOffset: number): Promise<Result<boolean>> {
  if (topic.partitionCount !== 1) return success(false);
  const leader = topic.partition(0)?.leader ?? NO_NODE;
  if (leader === NO_NODE) return failure('LEADER_NOT_AVAILABLE', 'it has no leader');
  const request = { partitions: [{ topic: topic.name, partition: 0 }] };
  const options = { timeoutMs: TIMEOUT_MS };
  const response = await round.peers.call(leader, brokerAdminRpcs.describeReplicaLogs, request, options);
  if (!response.ok) return response;
  const [log] = response.value.logs;
  if (log?.isLeader !== true || (response.value.metadataOffset ?? -1) < metadataOffset)
    return failure('NOT_LEADER_OR_FOLLOWER', `broker ${leader} has not caught up with the metadata log`);
  return success(log.logEndOffset === 0);
}
