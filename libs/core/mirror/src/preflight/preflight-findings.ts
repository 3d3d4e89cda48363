import { isReadOnlyMirror } from '@milena/metadata';
import { shellWord } from '@milena/model';
import { compileSelector } from '../compile-selector';
import { linkTopics } from '../link-topics';
import { compileLeftOut, compileTopicSelector } from '../sync/compile-topic-selector';
import { isMirrorOf } from '../sync/origin-config';
import { configFindings } from './config-findings';
import { finding, findingAbout, type PreflightFinding } from './finding';
import type { PreflightInput } from './preflight-input';
import { syncFindings } from './sync-findings';

/** The topics that Amazon MSK, Strimzi, Cruise Control and Confluent Platform write while all applications are stopped. */
const PLATFORM_TOPIC =
  /^(__amazon_msk_canary|__strimzi_canary$|strimzi\.cruisecontrol\.|__(Kafka)?CruiseControl|_confluent[-_](metrics|telemetry|monitoring|controlcenter|balancer))/;
const REASON_CHARACTERS_MAX = 150;

/** The names of the topics that a cutover is about, by what would become of them. */
interface Scope {
  /** The topics that are read-only mirrors, or that the link will create. */
  readonly moved: string[];
  readonly taken: string[];
  readonly deleted: string[];
  readonly excluded: string[];
}

/**
 * The preflight check: returns what would stall, weaken or spoil the cutover of a link, or of some of its topics. There
 * is at most one finding of each code.
 */
export function preflightFindings(input: PreflightInput): readonly PreflightFinding[] {
  const scope = scopeOf(input);
  const readable = scope.moved.flatMap((name) => {
    const topic = input.source.topics.get(name);
    return topic?.ok === true ? [[name, topic.value] as const] : [];
  });
  return [
    ...stallFindings(input, scope.moved),
    ...(input.names.length === 0 ? linkFindings(input) : []),
    ...syncFindings(input, new Set(readable.map(([name]) => name))),
    ...leftBehindFindings(scope),
    ...skippedKeyFindings(input, scope.moved),
    ...schemaFindings(input),
    ...configFindings(input, readable),
  ];
}

function scopeOf(input: PreflightInput): Scope {
  const { image, linkId, settings, schemasTopic, names, source } = input;
  const scope: Scope = { moved: [], taken: [], deleted: [], excluded: [] };
  const named = new Set(names);
  const isLeftOut = compileLeftOut(settings, schemasTopic);
  for (const { name, mirror } of linkTopics(image, linkId)) {
    // The controller rejects the promotion of a failed topic, and names the remedy.
    if (!isReadOnlyMirror(mirror) || mirror.state === 'failed' || (named.size > 0 && !named.has(name))) continue;
    scope[named.size === 0 && isLeftOut(name) ? 'excluded' : 'moved'].push(name);
  }
  if (named.size > 0) return scope;
  const isSelected = compileTopicSelector(settings, schemasTopic);
  const retired = new Set(image.mirrorLink(linkId)?.retiredSourceTopicIds);
  for (const [name, topic] of source.topics) {
    const local = image.topicByName(name);
    const mirror = local && image.mirrorTopic(local.id);
    if (mirror?.linkId === linkId && (isReadOnlyMirror(mirror) || !topic.ok)) continue;
    if (topic.ok && (mirror?.sourceTopicId === topic.value.id || isMirrorOf(input.clusterId, topic.value.configs)))
      continue;
    if (!isSelected(name)) continue;
    if (topic.ok && retired.has(topic.value.id)) scope.deleted.push(name);
    else if (local === undefined) scope.moved.push(name);
    // The link replaces an empty topic of the schema registry.
    else if (name !== schemasTopic || !settings.mirrorsSchemas) scope.taken.push(name);
  }
  return scope;
}

function stallFindings({ image, source }: PreflightInput, moved: readonly string[]): readonly PreflightFinding[] {
  const unreadable = moved.flatMap((name) => {
    const topic = source.topics.get(name);
    const mirror = image.mirrorTopic(image.topicByName(name)?.id ?? '');
    if (topic?.ok === true && mirror !== undefined && mirror.sourceTopicId !== topic.value.id)
      return `${name} (it was re-created; delete the mirror, or fail it over)`;
    const reason = topic?.ok === false ? topic.error.message : "it is deleted, or hidden from the link's user";
    return topic?.ok === true ? [] : `${name} (${reason.slice(0, REASON_CHARACTERS_MAX)})`;
  });
  const isStopped = (name: string) =>
    [...image.mirrorPartitions(image.topicByName(name)?.id ?? '')].some(([, { stop }]) => stop !== undefined);
  return [
    ...findingAbout(
      'TOPIC_UNREADABLE',
      unreadable,
      (named) =>
        `A promotion would wait for source topics that the link cannot read: ${named}. Grant the permission at the source, or add them to \`--exclude-topics\`.`,
    ),
    ...findingAbout(
      'PLATFORM_TOPIC',
      moved.filter((name) => PLATFORM_TOPIC.test(name)),
      (named) =>
        `A promotion would wait without end for topics that the source's platform keeps writing: ${named}. Add them to \`--exclude-topics\`.`,
    ),
    ...findingAbout(
      'PARTITION_STOPPED',
      moved.filter(isStopped),
      (named) =>
        `A promotion would wait for stopped partitions of: ${named}. See why with \`milena mirror describe LINK --partitions\`, and resume them.`,
    ),
  ];
}

/** What only the promotion of a whole link waits for. */
function linkFindings({ image, linkId, settings, schemasTopic, source }: PreflightInput): readonly PreflightFinding[] {
  const { aclsError, quotasError } = source;
  const findings: PreflightFinding[] = [];
  const stall = (code: Parameters<typeof finding>[0], problem: string, remedy: string, option: string): void => {
    const without = `omit \`--${option}\`, or for an existing link run \`milena mirror update LINK --no-${shellWord(option)}\``;
    findings.push(finding(code, `${problem}. A promotion would wait without end. ${remedy} ${without}.`));
  };
  if (aclsError?.code === 'SECURITY_DISABLED')
    stall('ACLS_UNREADABLE', 'The source has no authorizer, and so no ACLs', 'Create the ACLs here, and', 'acls');
  else if (aclsError !== undefined) stall('ACLS_UNREADABLE', aclsError.message, 'Correct that, or', 'acls');
  if (quotasError !== undefined) stall('QUOTAS_UNREADABLE', quotasError.message, 'Correct that, or', 'quotas');
  if (!settings.mirrorsSchemas) return findings;
  const local = image.topicByName(schemasTopic);
  if (local !== undefined && image.mirrorTopic(local.id)?.linkId === linkId) return findings;
  if (!source.topics.has(schemasTopic)) {
    const remedy = "Set schema.registry.topic to the source's name, and let the link's user read that topic, or";
    stall('SCHEMAS_NOT_MIRRORED', `The source does not show topic ${schemasTopic}`, remedy, 'schemas');
  } else if (local !== undefined && linkId !== '') {
    const remedy = 'See why with `milena mirror describe LINK`, or';
    stall('SCHEMAS_NOT_MIRRORED', `Topic ${schemasTopic} of this cluster is not a mirror`, remedy, 'schemas');
  }
  return findings;
}

function leftBehindFindings({ taken, deleted, excluded }: Scope): readonly PreflightFinding[] {
  return [
    ...findingAbout(
      'TOPIC_NAME_TAKEN',
      taken,
      (named) =>
        `These topics are not copied, because this cluster has topics with their names: ${named}. Delete the local topics, or add them to \`--exclude-topics\`.`,
    ),
    ...findingAbout(
      'TOPIC_DELETED',
      deleted,
      (named) =>
        `These topics were deleted here after their cutover, and the link does not copy them again: ${named}. Mirror them with another link, or add them to \`--exclude-topics\`.`,
    ),
    ...findingAbout(
      'TOPIC_EXCLUDED',
      excluded,
      (named) =>
        `These mirrors are excluded from the link, and stay read-only: ${named}. Delete them, or fail them over.`,
    ),
  ];
}

/** A topic can become compacted after its mirror has begun at a start time. */
function skippedKeyFindings({ image, source }: PreflightInput, moved: readonly string[]): readonly PreflightFinding[] {
  const lacksKeys = (name: string) =>
    source.compactedStarts.get(name)?.some((start, index) => {
      const mirrored = image.mirrorPartition(image.topicByName(name)?.id ?? '', index);
      return start >= 0 && start < (mirrored?.missedEndOffset ?? 0);
    }) === true;
  return findingAbout(
    'KEYS_SKIPPED',
    moved.filter(lacksKeys),
    (named) =>
      `These topics are compacted, and their mirrors lack the keys from before \`--since\`: ${named}. Delete the mirrors; the link then copies them from their start.`,
  );
}

function schemaFindings({ image, clusterId, settings, schemasTopic: name, source }: PreflightInput) {
  const topic = source.topics.get(name);
  const isHandled =
    compileTopicSelector(settings, name)(name) ||
    settings.topics.exclude.includes(name) ||
    image.mirrorTopic(image.topicByName(name)?.id ?? '') !== undefined ||
    (topic?.ok === true && isMirrorOf(clusterId, topic.value.configs));
  if (!source.hasSchemas || isHandled) return [];
  // An administrator whose pattern matches the topic believes that it is mirrored.
  const isMatched = compileSelector({ include: settings.topics.include, exclude: [] })(name);
  const message = `The source has schemas in topic ${name}, which no pattern selects. A registry here would give their ids to other schemas. Add \`--schemas\`, or \`--exclude-topics ${name}\` if the source's registry stays in use.`;
  return [finding(isMatched ? 'SCHEMAS_LEFT_BEHIND' : 'SCHEMAS_NOT_SELECTED', message)];
}
