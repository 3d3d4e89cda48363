import { aclText, quotaEntityText, type Acl, type MetadataRecord, type MirrorLinkSettings } from '@milena/metadata';
import { failure, offset, success, type Result, type Uuid } from '@milena/model';
import { alterClientQuotas } from '../clients/alter-client-quotas';
import type { Decision } from '../decision';
import { changeMirrorState } from '../mirror/change-mirror-state';
import { completeMirrorPromotion } from '../mirror/complete-mirror-promotion';
import { createMirrorLink } from '../mirror/create-mirror-link';
import { deleteMirrorLink } from '../mirror/delete-mirror-link';
import { failMirrorTopics } from '../mirror/fail-mirror-topics';
import type { MirrorBatchResponse, MirrorChange, MirrorPartitionEvent } from '../mirror/mirror-requests';
import { replaceSchemasTopic } from '../mirror/replace-schemas-topic';
import { reportMirrorPartitions } from '../mirror/report-mirror-partitions';
import { syncMirrorTopics } from '../mirror/sync-mirror-topics';
import { syncMirroredAcls } from '../mirror/sync-mirrored-acls';
import { syncMirroredQuotas } from '../mirror/sync-mirrored-quotas';
import { updateMirrorLink } from '../mirror/update-mirror-link';
import { alterAcls } from '../security/alter-acls';
import { topicConfigRules } from '../topics/topic-config-rules';
import { configChange } from './config-commands';
import { numberOption, sender } from './remote-log-commands';
import { CLUSTER_ID, idNamed, nameOf, REQUEST_DEFAULTS, type Scenario } from './scenario';

type Words = readonly string[];
type Command = (scenario: Scenario, target: string, words: Words) => Result<null>;

const WALL_MS = 1_000;
const STOP_REASONS: Readonly<Record<string, 'source-truncated' | 'tombstones-expired'>> = {
  truncated: 'source-truncated',
  expired: 'tombstones-expired',
};

/**
 * The transcript commands of mirror topics. A link's name is also its id. `link-version=` and `version=` are what the
 * sender has seen, by default the current ones. `excludes` excludes the topics whose names begin with `x`.
 * - `link LINK [own-cluster] [follows] [schemas] [excludes] [rf=]`; `update-link LINK` with the same options; `delete-link LINK`
 * - `sync LINK TOPIC PARTITIONS [recreated] [KEY=VALUE...]`; `fail TOPIC`; `replace-schemas LINK TOPIC`
 * - `pause|fail-over LINK [TOPIC...]`; `resume LINK [TOPIC...] [truncate=yes] [accept=yes]`; `promote LINK [TOPIC...] id=N`
 * - `complete LINK TOPIC:PARTITIONS... id=N`
 * - `report TOPIC-P EVENT [by=] [leader-epoch=] [epoch=]`, with `epoch:N`, `checkpoint:MS`, `cutover:STABLE..END`,
 *   `missed:A..B`, or one of the stops `truncated:A..B`, `invalid:A..B` and `expired:A..B`
 * - `acl LINK|local USER [revoked]`; `quota LINK|local USER [RATE]`
 */
export const MIRROR_COMMANDS: Readonly<Record<string, Command>> = {
  link(scenario, name, words) {
    const sourceClusterId = words.includes('own-cluster') ? CLUSTER_ID : 'source';
    const request = { ...REQUEST_DEFAULTS, name, sourceClusterId, settings: settingsOf(words) };
    const context = { clusterId: CLUSTER_ID, newLinkId: idNamed(name), draw: (bound: number) => bound - 1 };
    return scenario.commit(createMirrorLink(scenario.image, request, context)).result;
  },
  'update-link'(scenario, name, words) {
    const request = { ...linkRequest(scenario, name, words), settings: settingsOf(words) };
    return scenario.commit(updateMirrorLink(scenario.image, request)).result;
  },
  'delete-link': (scenario, name) =>
    scenario.commit(deleteMirrorLink(scenario.image, linkRequest(scenario, name, []))).result,
  sync(scenario, link, [name = '', count, ...words]) {
    const { image, server, defaults } = scenario;
    const topic = {
      name,
      sourceTopicId: idNamed(words.includes('recreated') ? 'recreated' : 'source'),
      version: versionOf(scenario, name, words),
      partitionCount: Number(count),
      replicationFactor: 3,
      configs: words.filter((word) => word.includes('.')).map(configChange),
    };
    const draws = { draw: () => 0, newTopicId: () => idNamed(`${name}@${image.provenance.offset}`) };
    const context = { server, defaults, topicConfigs: topicConfigRules(image, server), wallMs: WALL_MS, ...draws };
    return only(scenario, syncMirrorTopics(image, { ...linkRequest(scenario, link, words), topics: [topic] }, context));
  },
  fail(scenario, name, words) {
    const topic = { topicId: topicIdOf(scenario, name), version: versionOf(scenario, name, words), failure: 'deleted' };
    return only(scenario, failMirrorTopics(scenario.image, { ...REQUEST_DEFAULTS, topics: [topic] }, WALL_MS));
  },
  'replace-schemas'(scenario, link, [name = '', ...words]) {
    const ids = { topicId: topicIdOf(scenario, name), sourceTopicId: idNamed('source') };
    const request = { ...linkRequest(scenario, link, words), ...ids };
    const context = { newTopicId: idNamed('replacement'), wallMs: WALL_MS };
    return scenario.commit(replaceSchemasTopic(scenario.image, request, context)).result;
  },
  pause: changeCommand(() => ({ action: 'pause' })),
  resume: changeCommand((words) => ({
    action: 'resume',
    truncates: words.includes('truncate=yes'),
    acceptsMissedTombstones: words.includes('accept=yes'),
  })),
  promote: changeCommand((words) => ({
    action: 'promote',
    promotion: { id: promotionIdOf(words), requestedAtMs: WALL_MS, idleMs: 0, traceparent: '', skipsTakenNames: false },
  })),
  'fail-over': changeCommand(() => ({ action: 'failover', cutovers: [] })),
  complete(scenario, link, words) {
    const cutovers = positional(words).map((word) => {
      const [name = '', count] = word.split(':');
      const cutover = { mirrorEndOffset: offset(7), sourceEndOffset: offset(7), mirrorStableOffset: offset(7) };
      return { topicId: topicIdOf(scenario, name), partitions: Array.from({ length: Number(count) }, () => cutover) };
    });
    const request = { ...linkRequest(scenario, link, words), promotionId: promotionIdOf(words), cutovers };
    return scenario.commit(completeMirrorPromotion(scenario.image, request, WALL_MS)).result;
  },
  report(scenario, target, words) {
    const [name = '', index] = target.split('-');
    const topicId = topicIdOf(scenario, name);
    const partition = Number(index);
    const leaderEpoch =
      numberOption(words, 'leader-epoch') ?? scenario.image.partition(topicId, partition)?.leaderEpoch;
    const reports = [{ topicId, partition, leaderEpoch: leaderEpoch ?? 0, event: eventOf(words[0]) }];
    return only(scenario, reportMirrorPartitions(scenario.image, { ...sender(scenario, words), reports }, WALL_MS));
  },
  acl(scenario, link, [user, ...words]) {
    const resource = { resourceType: 'TOPIC', resourceName: 't', patternType: 'LITERAL' } as const;
    const acls: Acl[] = [
      { ...resource, principal: `User:${user}`, host: '*', operation: 'READ', permissionType: 'ALLOW' },
    ];
    if (link === 'local') {
      const { deleted } = scenario.commit(
        alterAcls(scenario.image, { ...REQUEST_DEFAULTS, creations: acls, deletions: [] }),
      );
      return deleted.ok ? success(null) : deleted;
    }
    const request = { ...linkRequest(scenario, link, words), acls, isRevoked: words.includes('revoked') };
    return scenario.commit(syncMirroredAcls(scenario.image, request)).result;
  },
  quota(scenario, link, [user = '', rate]) {
    const entity = { user };
    const key = 'producer_byte_rate';
    const value = rate === undefined ? undefined : Number(rate);
    if (link === 'local') {
      const entries = [{ entity, alterations: [{ key, value }] }];
      return first(scenario.commit(alterClientQuotas(scenario.image, { ...REQUEST_DEFAULTS, entries })).outcomes);
    }
    const quotas = [{ type: 'ClientQuotaRecord', entity, key, ...(value !== undefined && { value }) } as const];
    return only(scenario, syncMirroredQuotas(scenario.image, { ...linkRequest(scenario, link, []), quotas }));
  },
};

/** Formats a record about mirrors, ACLs or quotas briefly; undefined for any other record. */
export function mirrorText({ image }: Scenario, record: MetadataRecord): string | undefined {
  const name = 'topicId' in record ? image.topicById(record.topicId)?.name : undefined;
  const promotion = 'promotion' in record && record.promotion ? ` ${nameOf(record.promotion.id)}` : '';
  if (record.type === 'MirrorLinkRecord') return `link ${record.name} v${record.version} ${record.state}${promotion}`;
  if (record.type === 'MirrorTopicRecord') {
    const from = record.firstWritableEpoch === undefined ? '' : `, writable from epoch ${record.firstWritableEpoch}`;
    return `mirror ${name} v${record.version} ${record.state}${promotion}${from}`;
  }
  if (record.type === 'MirrorPartitionRecord') {
    const { partitionId, stop, truncation, missedOffsetCount, truncatedOffsetCount, cutover, checkpoint } = record;
    const facts = [
      stop && `stopped (${stop.reason} at ${stop.offset})`,
      truncation && `truncate to ${truncation.offset} in epoch ${truncation.leaderEpoch}`,
      cutover && `cutover ${cutover.mirrorEndOffset}/${cutover.sourceEndOffset}`,
      checkpoint && `${checkpoint.isAccepted ? 'accepted' : 'complete'} at ${checkpoint.atMs} ms`,
      `missed ${missedOffsetCount}, truncated ${truncatedOffsetCount}`,
    ];
    return `mirror ${name}-${partitionId}: ${facts.filter(Boolean).join(', ')}`;
  }
  if (record.type === 'AccessControlEntryRecord') return `ACL ${aclText(record)}`;
  if (record.type === 'RemoveAccessControlEntryRecord') return `no ACL ${aclText(record)}`;
  if (record.type === 'ClientQuotaRecord')
    return `quota of ${quotaEntityText(record.entity)}: ${record.value ?? 'none'}`;
  const isMark = record.type === 'MirroredAclRecord' || record.type === 'MirroredQuotaRecord';
  return isMark ? `owned by link ${nameOf(record.linkId)}` : undefined;
}

function settingsOf(words: Words): MirrorLinkSettings {
  const all = { include: ['.*'], exclude: [] };
  return {
    connection: { bootstrapServers: [{ host: 'source', port: 9092 }], tls: undefined, sasl: undefined },
    topics: { ...all, exclude: words.includes('excludes') ? ['x.*'] : [] },
    groups: all,
    mirrorsAcls: true,
    mirrorsQuotas: true,
    mirrorsSchemas: words.includes('schemas'),
    rateLimitBytesPerSecond: 0,
    startTimestampMs: 0,
    followsTruncation: words.includes('follows'),
    compactsMirrors: false,
    replicationFactor: numberOption(words, 'rf') ?? 0,
  };
}

function changeCommand(changeOf: (words: Words) => MirrorChange): Command {
  return (scenario, link, words) => {
    const topicIds = positional(words).map((name) => topicIdOf(scenario, name));
    const request = { ...linkRequest(scenario, link, words), topicIds, change: changeOf(words) };
    return scenario.commit(changeMirrorState(scenario.image, request, WALL_MS)).result;
  };
}

function eventOf(word = ''): MirrorPartitionEvent {
  const [kind, range = ''] = word.split(':');
  const [startOffset = offset(0), endOffset = offset(0)] = range.split('..').map((text) => offset(Number(text)));
  if (kind === 'epoch') return { kind: 'raise-epoch', epoch: startOffset };
  if (kind === 'missed') return { kind, startOffset, endOffset };
  if (kind === 'cutover') return { kind, stableOffset: startOffset, endOffset };
  if (kind === 'checkpoint') return { kind, checkpoint: { atMs: startOffset, offset: endOffset, isAccepted: false } };
  const reason = STOP_REASONS[kind ?? ''] ?? 'invalid-batch';
  return { kind: 'stop', stop: { reason, offset: startOffset, endOffset, message: '' } };
}

function linkRequest({ image }: Scenario, name: string, words: Words) {
  const linkId = idNamed(name);
  const linkVersion = numberOption(words, 'link-version') ?? image.mirrorLink(linkId)?.version ?? 0;
  return { ...REQUEST_DEFAULTS, linkId, linkVersion };
}

function versionOf(scenario: Scenario, name: string, words: Words): number {
  return numberOption(words, 'version') ?? scenario.image.mirrorTopic(topicIdOf(scenario, name))?.version ?? 0;
}

function topicIdOf({ image }: Scenario, name: string): Uuid {
  return image.topicByName(name)?.id ?? idNamed(name);
}

function promotionIdOf(words: Words): Uuid {
  return idNamed(`#${numberOption(words, 'id')}`);
}

function positional(words: Words): Words {
  return words.filter((word) => !word.includes('='));
}

function only(scenario: Scenario, decision: Decision<MirrorBatchResponse>): Result<null> {
  const { result } = scenario.commit(decision);
  return result.ok ? first(result.value) : result;
}

function first(results: readonly Result<null>[]): Result<null> {
  return results[0] ?? failure('UNKNOWN_SERVER_ERROR', 'no result');
}
