import { nodeName, topicName } from '@milena/admin-api';
import type { MetadataImage } from '@milena/metadata';
import { shellWord } from '@milena/model';
import type { RegistryInstance } from '@milena/schema-registry-client';
import { agreeing, named, type Finding } from './finding';

const VALIDATION_KEYS = ['confluent.key.schema.validation', 'confluent.value.schema.validation'];

/** Describes the problems that the schema registry instances report, or that keep the gateway from reaching them. */
export function registryFindings(image: MetadataImage, instances: readonly RegistryInstance[]): readonly Finding[] {
  if (instances.length === 0) return missingFindings(image);
  return [...unavailableFindings(instances), ...unsafeFindings(instances), ...skippedFindings(instances)];
}

const statusesOf = (instances: readonly RegistryInstance[]) =>
  instances.flatMap(({ status }) => (status.ok ? [status.value] : []));

function missingFindings(image: MetadataImage): readonly Finding[] {
  const validates = (name: string): boolean =>
    VALIDATION_KEYS.some((key) => image.configValue({ type: 'TOPIC', name }, key)?.trim().toLowerCase() === 'true');
  const topics = [...image.topics()]
    .map(({ name }) => name)
    .filter(validates)
    .sort();
  if (topics.length === 0) return [];
  const topic = (topics.length === 1 ? topics[0] : undefined) ?? 'TOPIC';
  return [
    {
      code: 'NO_SCHEMA_REGISTRY',
      problem:
        `${named('Topic', topics)} ${agreeing(topics.length, 'validates', 'validate')} schema ids, but no schema registry ` +
        'runs. A leader rejects every record whose schema id it has not cached.',
      action:
        'Start a node with `process.roles=registry`, or end the validation with ' +
        `\`milena config set topic ${shellWord(topic)} ${VALIDATION_KEYS.map((key) => shellWord(`${key}=false`)).join(' ')}\`.`,
      resources: topics.map(topicName),
    },
  ];
}

function unavailableFindings(instances: readonly RegistryInstance[]): readonly Finding[] {
  const failing = instances.flatMap(({ nodeId, address, status }) => {
    // The text of a connection error varies between attempts, and a report must change only with the problem.
    const reason = status.ok ? status.value.notReadyReason || status.value.readProblem : `no response at ${address}`;
    return reason === '' ? [] : [{ nodeId, reason: reason.replace(/\.$/, ''), hasResponded: status.ok }];
  });
  const [first] = failing;
  if (first === undefined) return [];
  const ids = failing.map(({ nodeId }) => nodeId);
  const rest = failing.length < instances.length ? 'Other instances serve requests.' : 'No other instance runs.';
  return [
    {
      code: 'REGISTRY_UNAVAILABLE',
      problem: `${named('Schema registry node', ids)} ${agreeing(ids.length, 'is', 'are')} not available (node ${first.nodeId}: ${first.reason}). ${rest}`,
      action: first.hasResponded
        ? 'Check the /readyz page and the log of the registry, and that the partition of its topic has a leader.'
        : 'Check that the registry is running and that gateways can reach this address, which `schema.registry.advertised.host` sets. With TLS, its certificate must have that host name.',
      resources: ids.map(nodeName),
    },
  ];
}

function unsafeFindings(instances: readonly RegistryInstance[]): readonly Finding[] {
  const status = statusesOf(instances).find(({ unsafeReason }) => unsafeReason !== '');
  if (status === undefined) return unprotectedFindings(instances);
  const { topic, unsafeReason } = status;
  return [
    {
      code: 'SCHEMAS_TOPIC_UNSAFE',
      problem: `No schema can be registered. ${unsafeReason}`,
      action:
        `Run \`milena config set topic ${shellWord(topic)} cleanup.policy=compact unclean.leader.election.enable=false\`. ` +
        'If the topic has several partitions, set `schema.registry.topic` to another topic, and import the schemas.',
      resources: [topicName(topic)],
    },
  ];
}

function unprotectedFindings(instances: readonly RegistryInstance[]): readonly Finding[] {
  const topic = statusesOf(instances).find(({ protectionDenied }) => protectionDenied)?.topic;
  if (topic === undefined) return [];
  return [
    {
      code: 'SCHEMAS_TOPIC_UNSAFE',
      problem: `Topic ${topic} is not protected from deletion, because the schema registry lacks ALTER_CONFIGS on it.`,
      action: `Run \`milena config set topic ${shellWord(topic)} schema.registry.topic.protected=true cleanup.policy=compact\`.`,
      resources: [topicName(topic)],
    },
  ];
}

function skippedFindings(instances: readonly RegistryInstance[]): readonly Finding[] {
  const status = statusesOf(instances).find(({ skippedRecords }) => skippedRecords.length > 0);
  const [first] = status?.skippedRecords ?? [];
  if (status === undefined || first === undefined) return [];
  const { topic, skippedRecords } = status;
  const offsets = skippedRecords.map(({ offset }) => offset);
  return [
    {
      code: 'SCHEMA_RECORDS_SKIPPED',
      problem:
        `The schema registry ignores the malformed or conflicting ${agreeing(offsets.length, 'record', 'records')} at ` +
        `${named('offset', offsets)} of topic ${topic} (offset ${first.offset}: ${first.detail}).`,
      action:
        'Make sure that no other application or registry writes to the topic. Then read each record, and write a ' +
        'corrected record or a tombstone with the same key. A tombstone permanently deletes the version that its key names.',
      resources: [topicName(topic)],
    },
  ];
}
