import type { Plain } from '@milena/cluster-protocol';
import { listItems, resolveTopicConfig } from '@milena/config-schema';
import type { KafkaClient } from '@milena/kafka-client';
import type { NameSelector } from '@milena/metadata';
import {
  compileTopicSelector,
  linkTopics,
  PREFLIGHT_CONFIG_KEYS,
  preflightFindings,
  type PreflightFinding,
  type PreflightSource,
  type PreflightTopic,
  type SyncProblem,
} from '@milena/mirror';
import { failure, success, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { CoordinatorContext } from '../coordinator-context';
import { clipMessage } from '../link-report';
import { readAcls } from '../round/sync-acls';
import { readQuotas } from '../round/sync-quotas';
import { deniedTopics, type SourceCluster } from './describe-source';
import { readSourceConfigs } from './read-source-configs';
import { readSourceEnds } from './read-source-ends';

/** What the preflight check works with. */
export interface PreflightContext extends CoordinatorContext {
  /** Returns what the last round of the checked link could not sync, if this broker knows it. */
  readonly syncProblems: () => readonly SyncProblem[] | undefined;
}

interface Check extends Plain<Rpc.MirrorPreflight> {
  readonly topics: NameSelector;
  readonly client: KafkaClient;
  readonly source: SourceCluster;
}

/** Reads what the preflight check needs from the source, and applies its rules. It changes neither cluster. */
export async function runPreflight(
  context: PreflightContext,
  check: Check,
): Promise<Result<readonly PreflightFinding[]>> {
  const { client, linkId, names, topics: selector, mirrorsSchemas, replicationFactor } = check;
  const { platform, config } = context;
  const schemasTopic = config.server.string('schema.registry.topic');
  const reader = { client, platform, warn: () => undefined };
  const [topics, acls, quotas, hasSchemas, compactedStarts] = await Promise.all([
    readTopics(context, check, schemasTopic),
    check.mirrorsAcls ? readAcls(reader) : success(undefined),
    check.mirrorsQuotas ? readQuotas(reader) : success(undefined),
    mayHaveRecords(check, schemasTopic),
    readCompactedStarts(context, check),
  ]);
  if (!topics.ok) return topics;
  const errorOf = (read: Result<unknown>) =>
    read.ok ? undefined : { code: read.error.code, message: clipMessage(read.error.message) };
  return success(
    preflightFindings({
      image: context.image(),
      clusterId: config.clusterId,
      schemasTopic,
      defaults: resolveTopicConfig(new Map(), context.server()),
      linkId,
      settings: { topics: selector, mirrorsSchemas, replicationFactor },
      names,
      syncProblems: context.syncProblems(),
      source: {
        topics: topics.value,
        compactedStarts,
        hasSchemas,
        aclsError: errorOf(acls),
        quotasError: errorOf(quotas),
      },
    }),
  );
}

async function readTopics(
  context: CoordinatorContext,
  check: Check,
  schemasTopic: string,
): Promise<Result<PreflightSource['topics']>> {
  const { client, source, names, linkId } = check;
  const mirrored = new Set(names.length > 0 ? names : linkTopics(context.image(), linkId).map(({ name }) => name));
  const isSelected = compileTopicSelector(check, schemasTopic);
  const slicer = new TimeSlicer(context.platform);
  const wanted = new Set<string>();
  for (const [name, topic] of source.topics) {
    if (slicer.isDue()) await slicer.pause();
    if (topic.ok && topic.value.isInternal) continue;
    if (name === schemasTopic || mirrored.has(name) || (names.length === 0 && isSelected(name))) wanted.add(name);
  }
  const denied = await deniedTopics(client);
  if (!denied.ok) return denied;
  const configsOf = await readSourceConfigs(client, [...wanted], PREFLIGHT_CONFIG_KEYS);
  if (!configsOf.ok) return configsOf;
  const topics = new Map<string, Result<PreflightTopic>>();
  for (const [name, topic] of source.topics) {
    if (!wanted.has(name)) continue;
    const configs = configsOf.value(name);
    if (!topic.ok) topics.set(name, topic);
    else if (denied.value.has(name))
      topics.set(name, failure('TOPIC_AUTHORIZATION_FAILED', "the link's user needs READ on it in the source cluster"));
    else topics.set(name, configs.ok ? success({ ...topic.value, configs: configs.value }) : configs);
  }
  return success(topics);
}

async function readCompactedStarts(
  context: CoordinatorContext,
  check: Check,
): Promise<PreflightSource['compactedStarts']> {
  const image = context.image();
  const compacted = linkTopics(image, check.linkId).flatMap(({ name }) => {
    const topic = check.source.topics.get(name);
    const policy = image.config({ type: 'TOPIC', name }).get('cleanup.policy') ?? '';
    return topic?.ok === true && listItems(policy).includes('compact') ? [[name, topic.value] as const] : [];
  });
  return (await readSourceEnds(check, new Map(compacted), 'log-start')).offsets;
}

async function mayHaveRecords(check: Check, name: string): Promise<boolean> {
  const topic = check.source.topics.get(name);
  if (topic?.ok !== true) return topic !== undefined;
  const { offsets } = await readSourceEnds(check, new Map([[name, topic.value]]), 'high-watermark');
  return offsets.get(name)?.some((end) => end !== 0) ?? true;
}
