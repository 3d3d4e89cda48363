import type { MirrorLinkSettings } from '@milena/metadata';
import { ENCRYPTED_SECRET_PREFIX } from '@milena/mirror';
import { NO_OFFSET, offset, type Result } from '@milena/model';
import { CHANGES_PER_PART } from '../partitions/decision-part';
import { SWEEP_STEP } from '../partitions/partition-sweep';
import { MIRROR_COMMANDS } from '../testing/mirror-commands';
import { CLUSTER_ID, idNamed, REQUEST_DEFAULTS, Scenario } from '../testing/scenario';
import { topicConfigRules } from '../topics/topic-config-rules';
import { changeMirrorState } from './change-mirror-state';
import { completeMirrorPromotion } from './complete-mirror-promotion';
import { createMirrorLink } from './create-mirror-link';
import { failMirrorTopics } from './fail-mirror-topics';
import {
  MIRROR_REPORTS_MAX,
  MIRROR_SYNC_TOPICS_MAX,
  type MirrorChange,
  type SyncedMirrorTopic,
} from './mirror-requests';
import { syncMirrorTopics } from './sync-mirror-topics';
import { syncMirroredAcls } from './sync-mirrored-acls';
import { unfinishedLinkRecords } from './unfinished-link-records';
import { updateMirrorLink } from './update-mirror-link';

// testdata/mirror-*.txt have the rules for single topics. These are the limits, and the requests with several batches.
const linkId = idNamed('prod');
const LINK_REQUEST = { ...REQUEST_DEFAULTS, linkId, linkVersion: 1 };
const FAILOVER: MirrorChange = { action: 'failover', cutovers: [] };

/** A cluster with the link `prod`. */
class Cluster extends Scenario {
  constructor(...commands: string[]) {
    super();
    this.start(1);
    this.run('link prod', ...commands);
  }

  run(...commands: string[]): void {
    for (const [name, target, ...words] of commands.map((each) => each.split(' ')))
      expect(codeOf(MIRROR_COMMANDS[name!]!(this, target!, words))).toBe('ok');
  }

  get settings(): MirrorLinkSettings {
    return this.image.mirrorLink(linkId)!.settings;
  }

  idOf(topic: string) {
    return this.image.topicByName(topic)!.id;
  }

  /** The state of the link, and then those of its topics in alphabetical order. */
  get states(): readonly string[] {
    return [
      this.image.mirrorLink(linkId)!.state,
      ...this.image
        .mirrorTopicsOf(linkId)
        .map(({ state }) => state)
        .sort(),
    ];
  }

  change(change: MirrorChange, validateOnly = false) {
    return changeMirrorState(this.image, { ...LINK_REQUEST, validateOnly, topicIds: [], change }, 0);
  }

  sync(names: readonly string[], configs: SyncedMirrorTopic['configs'] = []) {
    const { image, server, defaults } = this;
    const source = { sourceTopicId: idNamed('source'), version: 1, partitionCount: 1, replicationFactor: 1, configs };
    const context = {
      server,
      defaults,
      topicConfigs: topicConfigRules(image, server),
      wallMs: 0,
      draw: () => 0,
      newTopicId: () => linkId,
    };
    return syncMirrorTopics(image, { ...LINK_REQUEST, topics: names.map((name) => ({ name, ...source })) }, context);
  }

  createLink(changes: object = {}) {
    const request = { ...REQUEST_DEFAULTS, name: 'new', sourceClusterId: 's', settings: this.settings, ...changes };
    const context = { clusterId: CLUSTER_ID, newLinkId: idNamed(request.name), draw: () => 0 };
    return codeOf(this.commit(createMirrorLink(this.image, request, context)).result);
  }
}

const codeOf = (result: Result<unknown>) => (result.ok ? 'ok' : result.error.code);
const times = <T>(length: number, make: (index: number) => T) => Array.from({ length }, (_, index) => make(index));

describe('the settings of a link', () => {
  const servers = (...pairs: [string, number][]) => ({
    connection: { bootstrapServers: pairs.map(([host, port]) => ({ host, port })), tls: undefined, sasl: undefined },
  });
  const secrets = (password: string, privateKeyPem: string): Partial<MirrorLinkSettings> => ({
    connection: {
      ...servers(['a', 1]).connection,
      sasl: { mechanism: 'PLAIN', username: 'mirror', password },
      tls: { caCertificatesPem: '', certificatePem: '', privateKeyPem, verifiesHostname: true },
    },
  });
  const encrypted = `${ENCRYPTED_SECRET_PREFIX}AAAA`;

  it.each<[string, Partial<MirrorLinkSettings>, string]>([
    ['the lowest and the highest port', servers(['a', 1], ['b', 65_535]), 'ok'],
    ['no server', servers(), 'INVALID_REQUEST'],
    ['no host', servers(['a', 1], ['', 1]), 'INVALID_REQUEST'],
    ['port 0', servers(['a', 0]), 'INVALID_REQUEST'],
    ['port 65536', servers(['a', 65_536]), 'INVALID_REQUEST'],
    ['encrypted secrets', secrets(encrypted, encrypted), 'ok'],
    ['a password that is not encrypted', secrets('password', encrypted), 'INVALID_REQUEST'],
    ['a private key that is not encrypted', secrets('', 'key'), 'INVALID_REQUEST'],
    ['a negative start time', { startTimestampMs: -1 }, 'INVALID_REQUEST'],
    ['more than 1 MiB', servers(['a'.repeat(2 ** 20), 1]), 'INVALID_REQUEST'],
  ])('are checked with %s', (_name, changes, code) => {
    const cluster = new Cluster();
    const settings = { ...cluster.settings, ...changes };
    expect(cluster.createLink({ settings })).toBe(code);
    expect(codeOf(cluster.commit(updateMirrorLink(cluster.image, { ...LINK_REQUEST, settings })).result)).toBe(code);
  });
});

describe('createMirrorLink', () => {
  it.each([
    [0, 'INVALID_REQUEST'],
    [255, 'ok'],
    [256, 'INVALID_REQUEST'],
  ])('for a source id of %d characters returns %s', (length, code) => {
    expect(new Cluster().createLink({ sourceClusterId: 's'.repeat(length) })).toBe(code);
  });

  it('allows 100 links', () => {
    const cluster = new Cluster();
    expect(times(100, (index) => cluster.createLink({ name: `link${index}` })).slice(-2)).toEqual([
      'ok',
      'POLICY_VIOLATION',
    ]);
  });

  it('writes nothing if it only validates', () => {
    const cluster = new Cluster();
    expect([cluster.createLink({ validateOnly: true }), cluster.lastRecords]).toEqual(['ok', []]);
  });

  it('requires KRaft mode', () => {
    const cluster = new Cluster();
    cluster.append([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 0 }]);
    expect(cluster.createLink()).toBe('UNSUPPORTED_VERSION');
  });
});

describe('a request with several items', () => {
  it('to fail topics rejects a duplicate, and more than a batch', () => {
    const cluster = new Cluster('sync prod t 1');
    const fail = (count: number) => {
      const topics = times(count, () => ({ topicId: cluster.idOf('t'), version: 1, failure: '' }));
      const { result } = cluster.commit(failMirrorTopics(cluster.image, { ...REQUEST_DEFAULTS, topics }, 0));
      return result.ok ? result.value.slice(0, 2).map((each) => (each.ok ? each.value : codeOf(each))) : codeOf(result);
    };
    expect([fail(MIRROR_REPORTS_MAX + 1), fail(MIRROR_REPORTS_MAX)]).toEqual([
      'INVALID_REQUEST',
      [null, 'INVALID_REQUEST'],
    ]);
  });

  it.each([
    ['the most topics', times(MIRROR_SYNC_TOPICS_MAX, (index) => `t${index}`), 'ok'],
    ['one topic too many', times(MIRROR_SYNC_TOPICS_MAX + 1, (index) => `t${index}`), 'INVALID_REQUEST'],
    ['a duplicate', ['t', 't'], 'INVALID_REQUEST'],
  ])('to sync topics is checked with %s', (_name, names, code) => {
    expect(codeOf(new Cluster().sync(names).respond(undefined).result)).toBe(code);
  });

  it('to sync topics leaves the elections that a config allows to later batches, if they are too many', () => {
    const cluster = new Cluster(`sync prod t ${SWEEP_STEP.partitionsMax + 1}`);
    expect(cluster.sync(['t'], [{ name: 'unclean.leader.election.enable', value: 'true' }]).unfinished).toBeDefined();
  });

  it.each([
    [MIRROR_REPORTS_MAX, 'ok'],
    [MIRROR_REPORTS_MAX + 1, 'INVALID_REQUEST'],
  ])('with %d ACLs returns %s', (count, code) => {
    const cluster = new Cluster();
    const entry = { principal: 'User:alice', host: '*', operation: 'READ', permissionType: 'ALLOW' } as const;
    const acls = times(
      count,
      (index) => ({ resourceType: 'TOPIC', resourceName: `t${index}`, patternType: 'LITERAL', ...entry }) as const,
    );
    const decision = syncMirroredAcls(cluster.image, { ...LINK_REQUEST, acls, isRevoked: false });
    expect(codeOf(decision.respond(undefined).result)).toBe(code);
  });
});

describe('a change of a link that needs two batches', () => {
  const partitions = CHANGES_PER_PART / 2;
  const large = () => new Cluster(`sync prod a ${partitions}`, `sync prod b ${partitions}`);

  it('continues in a second part, unless it only validates', () => {
    const cluster = large();
    expect(cluster.change(FAILOVER, true)).toMatchObject({ records: [], next: undefined });
    const first = cluster.change(FAILOVER);
    cluster.commit(first);
    expect(cluster.states).toEqual(['failed-over', 'failed-over', 'mirroring']);
    const second = first.next!(cluster.image);
    expect(unfinishedLinkRecords(cluster.image, 0)).toEqual(second.records);
    cluster.commit(second);
    expect([cluster.states, second.next]).toEqual([Array(3).fill('failed-over'), undefined]);
  });

  it('fails in the second part if the link is not in the state that the first part has written', () => {
    const cluster = large();
    const { next } = cluster.change(FAILOVER);
    expect(codeOf(cluster.commit(next!(cluster.image)).result)).toBe('INVALID_UPDATE_VERSION');
  });

  it('makes the link promoted only with its last topic', () => {
    const cluster = large();
    cluster.run('promote prod id=1');
    const cutover = { mirrorEndOffset: offset(0), sourceEndOffset: offset(0), mirrorStableOffset: offset(0) };
    const cutovers = ['a', 'b'].map((name) => ({
      topicId: cluster.idOf(name),
      partitions: times(partitions, () => cutover),
    }));
    const first = completeMirrorPromotion(cluster.image, { ...LINK_REQUEST, promotionId: idNamed('#1'), cutovers }, 0);
    cluster.commit(first);
    expect(cluster.states).toEqual(['promoting', 'promoted', 'promoting']);
    const second = first.next!(cluster.image);
    cluster.commit(second);
    expect([cluster.states, second.next]).toEqual([Array(3).fill('promoted'), undefined]);
  });
});

describe('unfinishedLinkRecords', () => {
  const promotion = { id: linkId, requestedAtMs: 0, idleMs: 0, traceparent: '', skipsTakenNames: false };

  it.each([
    ['active', 'mirroring'],
    ['paused', 'paused'],
    ['promoting', 'promoting'],
    ['promoted', 'mirroring'],
  ] as const)('makes the topics of a link that is %s %s', (state, expected) => {
    const cluster = new Cluster('sync prod t 1');
    cluster.append([{ type: 'MirrorLinkRecord', ...cluster.image.mirrorLink(linkId)!, state, promotion }]);
    cluster.append(unfinishedLinkRecords(cluster.image, 0));
    expect(cluster.states).toEqual([state, expected]);
  });

  it('skips a link whose topics already have its state', () => {
    const cluster = new Cluster('pause prod', 'link later', 'sync later t 1');
    cluster.append([{ type: 'MirrorLinkRecord', ...cluster.image.mirrorLinkByName('later')!, state: 'paused' }]);
    expect(unfinishedLinkRecords(cluster.image, 0)).toMatchObject([{ state: 'paused' }]);
  });
});

describe('the state of a partition', () => {
  it('has the cutover that a failover has estimated', () => {
    const cluster = new Cluster('sync prod t 1');
    const cutover = { mirrorEndOffset: offset(5), sourceEndOffset: offset(9), mirrorStableOffset: NO_OFFSET };
    cluster.commit(
      cluster.change({ action: 'failover', cutovers: [{ topicId: cluster.idOf('t'), partitions: [cutover] }] }),
    );
    expect(cluster.image.mirrorPartition(cluster.idOf('t'), 0)?.cutover).toEqual(cutover);
  });

  it('retains 16 earlier truncations, of which the first stands for all older ones', () => {
    const reports = Array.from({ length: 18 }, (_, index) => `report t-0 truncated:${10 + index}..50`);
    const cluster = new Cluster('update-link prod follows', 'sync prod t 1', ...reports);
    cluster.commit(cluster.change({ action: 'failover', cutovers: [] }));
    const later = Array.from({ length: 15 }, (_, index) => ({ leaderEpoch: 4 + index, offset: 13 + index }));
    expect(cluster.image.mirrorPartition(cluster.idOf('t'), 0)).toMatchObject({
      truncation: undefined,
      earlierTruncations: [{ leaderEpoch: 3, offset: 10 }, ...later],
    });
  });

  it.each(['missed:5..5', 'missed:9..5', 'truncated:5..5'])('records no loss for %s', (event) => {
    const cluster = new Cluster('update-link prod follows', 'sync prod t 1', `report t-0 ${event}`);
    const noLoss = { missedOffsetCount: 0, truncatedOffsetCount: 0, lastLossAtMs: -1 };
    expect(cluster.image.mirrorPartition(cluster.idOf('t'), 0)).toMatchObject(noLoss);
  });
});
