import type { Note } from '../harness/case-context.ts';
import type { AdminMethod, AdminResponse, AdminCall, AdminRequest } from '../harness/clients/admin-messages.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { AdminError, adminCallers, adminPackage, runBufCurl, runGrpcurl } from '../harness/clients/admin-callers.ts';
import { startMember } from '../harness/clients/group-member.ts';
import { startKazoo, type KazooSession } from '../harness/clients/kazoo.ts';
import { metadataOf, produceLines } from '../harness/clients/kcat.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'grpcurl, buf curl and JSON over HTTP get the same results, pages and error details from the admin API';
export const needs = ['kcat', 'python', 'grpcurl'];
export const tier = 'full';
export const timeoutMs = 420_000;
export const covers = ['proto/milena/admin/'];

const visibleWithinMs = 1_000;
const timestamp = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/;
const records = 50;

async function expectRejection(promise: Promise<unknown>, code: string, reason: string) {
  const error = await promise.then(
    (response) => new Error(`should have been rejected with ${reason}, but returned ${JSON.stringify(response)}`),
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof AdminError)) throw error;
  expect(error.code === code, `${reason} came as ${error.code}, not ${code}: ${error.details}`);
  expect(
    /ErrorInfo/.test(error.details) && error.details.includes(reason),
    `no ErrorInfo with ${reason}: ${error.details}`,
  );
}

const nextPageTokenOf = (page: unknown) =>
  page instanceof Object && 'nextPageToken' in page ? `${page.nextPageToken}` : '';

/** Follows next_page_token with small pages until the end; gives all items. */
async function allPages<Method extends AdminMethod, Item>(
  call: AdminCall,
  method: Method,
  request: AdminRequest<Method>,
  itemsOf: (response: AdminResponse<Method>) => Item[] | undefined,
  pageSize = 1,
) {
  const items: Item[] = [];
  let pageToken = '';
  for (let pages = 0; pages < 500; pages += 1) {
    const response = await call(method, Object.assign({}, request, { pageSize, pageToken }));
    const page = itemsOf(response) ?? [];
    expect(page.length <= pageSize, `${method}: a page of ${page.length} where ${pageSize} were requested`);
    items.push(...page);
    pageToken = nextPageTokenOf(response);
    if (pageToken === '') return items;
  }
  throw new Error(`${method}: pages without end`);
}

async function clusterAndQuorum(call: AdminCall, cluster: Cluster) {
  const { cluster: described } = await call('ClusterService/GetCluster', {});
  expect(
    described!.brokerCount === 3 && described!.clusterId!.length === 22,
    `GetCluster: ${JSON.stringify(described)}`,
  );
  expect(timestamp.test(described!.metadataTime!), `GetCluster: metadataTime is ${described!.metadataTime}`);
  expect('metadata.version' in described!.features!, `GetCluster: features are ${JSON.stringify(described!.features)}`);
  const active = await cluster.activeController();
  expect(
    described!.activeControllerId === active,
    `GetCluster: controller ${described!.activeControllerId}, not ${active}`,
  );
  const { health } = await call('ClusterService/GetClusterHealth', {});
  expect(health!.status === 'STATUS_HEALTHY', `GetClusterHealth: ${JSON.stringify(health)}`);
  const features = await allPages(call, 'ClusterService/ListFeatures', {}, (page) => page.features);
  const finalized = Object.fromEntries(
    features.map(({ name, finalizedLevel }) => [name!, finalizedLevel ?? 0] as const),
  );
  for (const [name, level] of Object.entries(described!.features))
    expect(
      finalized[name.replace(/^features\//, '')] ?? finalized[`features/${name}`] === level,
      `ListFeatures lacks ${name}`,
    );
  const { quorum } = await call('QuorumService/GetQuorum', {});
  expect(quorum!.leaderId === active, `GetQuorum: leader ${quorum!.leaderId}, not ${active}`);
  expect(quorum!.voters!.length === 3, `GetQuorum: ${quorum!.voters!.length} voters`);
  const observers = (quorum!.observers ?? []).map(({ nodeId }) => nodeId);
  for (const id of [...cluster.ids('broker'), ...cluster.ids('gateway')])
    expect(observers.includes(id), `GetQuorum: observers are ${observers}, without ${id}`);
  const fetched = [...quorum!.voters!, ...quorum!.observers!].filter(({ nodeId }) => nodeId !== active);
  for (const replica of fetched)
    expect(timestamp.test(replica.lastFetchTime!), `GetQuorum: ${JSON.stringify(replica)} has no time of fetch`);
}

async function brokers(call: AdminCall, cluster: Cluster) {
  const listed = await allPages(call, 'BrokerService/ListBrokers', {}, (page) => page.brokers);
  expect(`${listed.map(({ brokerId }) => brokerId)}` === '1,2,3', `ListBrokers: ${JSON.stringify(listed)}`);
  const { broker } = await call('BrokerService/GetBroker', { name: 'brokers/1' });
  expect(broker!.state === 'STATE_ACTIVE', `GetBroker: ${JSON.stringify(broker)}`);
  const address = broker!.listeners!.map(({ host, port }) => `${host}:${port}`);
  expect(address.includes(cluster.listener('broker', 1, 'PLAINTEXT')), `GetBroker: it listens on ${address}`);
  expect('metadata.version' in (broker!.supportedFeatures ?? {}), `GetBroker: ${JSON.stringify(broker)}`);
  const logs = await allPages(
    call,
    'BrokerService/ListReplicaLogs',
    { parent: 'brokers/1' },
    (page) => page.replicaLogs,
  );
  expect(
    logs.some(({ topic }) => /warm/.test(topic!)),
    `ListReplicaLogs: ${JSON.stringify(logs.slice(0, 3))}`,
  );
  await until('GetRestartCheck to let broker 1 stop', 30_000, async () => {
    const { restartCheck } = await call('ClusterService/GetRestartCheck', { nodeId: 1 });
    return restartCheck!.safe;
  });
  await expectRejection(
    call('ClusterService/GetRestartCheck', { nodeId: 77 }),
    'NOT_FOUND',
    'BROKER_ID_NOT_REGISTERED',
  );
  await expectRejection(
    call('BrokerService/GetBroker', { name: 'brokers/77' }),
    'NOT_FOUND',
    'BROKER_ID_NOT_REGISTERED',
  );
  await expectRejection(call('BrokerService/ListBrokers', { pageSize: -1 }), 'INVALID_ARGUMENT', 'INVALID_REQUEST');
}

/** Creates a topic and times when Kafka clients of every broker and ZooKeeper clients see it. */
async function createdIsSeen(call: AdminCall, cluster: Cluster, zookeeper: KazooSession, topic: string) {
  const configs = { 'retention.ms': '3600000', 'cleanup.policy': 'delete' };
  const request = { topic: { name: `topics/${topic}`, partitionCount: 3, replicationFactor: 3, configs } };
  const checked = await call('TopicService/CreateTopic', { ...request, validateOnly: true });
  expect(checked.topic!.uid === undefined || checked.topic!.uid === '', 'a topic that was only validated has a uid');
  await expectRejection(
    call('TopicService/GetTopic', { name: `topics/${topic}` }),
    'NOT_FOUND',
    'UNKNOWN_TOPIC_OR_PARTITION',
  );
  const created = await call('TopicService/CreateTopic', request);
  const acknowledgedAt = performance.now();
  expect(created.topic!.partitionCount === 3 && created.topic!.configs!['retention.ms'] === '3600000', 'CreateTopic');
  const [inZooKeeper, ...inKafka] = await Promise.all([
    until(`${topic} under /brokers/topics`, 10_000, async () => {
      const children = await zookeeper.result('children', '/brokers/topics');
      return children.includes(topic) ? performance.now() - acknowledgedAt : undefined;
    }),
    ...cluster.ids('broker').map((id) =>
      until(`${topic} in kcat -L of broker ${id}`, 10_000, async () => {
        const { topics } = await metadataOf(cluster.listener('broker', id, 'PLAINTEXT'));
        return topics.some((each) => each.topic === topic) ? performance.now() - acknowledgedAt : undefined;
      }),
    ),
  ]);
  const last = Math.max(inZooKeeper, ...inKafka);
  expect(last <= visibleWithinMs, `${topic} was seen everywhere only after ${Math.round(last)} ms`);
  await expectRejection(call('TopicService/CreateTopic', request), 'ALREADY_EXISTS', 'TOPIC_ALREADY_EXISTS');
  return last;
}

async function topicConfigs(call: AdminCall, name: string) {
  const listed = await allPages(call, 'TopicService/ListTopicConfigs', { parent: name }, (page) => page.configs, 15);
  const own = listed.find(({ key }) => key === 'retention.ms');
  expect(own?.value === '3600000' && own.source === 'CONFIG_SOURCE_TOPIC', `ListTopicConfigs: ${JSON.stringify(own)}`);
  expect(listed.length > 15, `ListTopicConfigs has ${listed.length} keys`);
  const { config } = await call('TopicService/GetTopicConfig', { name: `${name}/configs/segment.bytes` });
  expect(
    config!.value === '1073741824' && config!.source !== 'CONFIG_SOURCE_TOPIC',
    `GetTopicConfig: ${JSON.stringify(config)}`,
  );
  const alterations = [
    { key: 'retention.ms', operation: 'OPERATION_DELETE' },
    { key: 'max.message.bytes', operation: 'OPERATION_SET', value: '2000000' },
    { key: 'cleanup.policy', operation: 'OPERATION_APPEND', value: 'compact' },
  ];
  await call('TopicService/UpdateTopicConfigs', { name, alterations, validateOnly: true });
  const untouched = await call('TopicService/GetTopic', { name });
  expect(untouched.topic!.configs!['retention.ms'] === '3600000', 'validate_only changed a config');
  const { configs } = await call('TopicService/UpdateTopicConfigs', { name, alterations });
  expect(
    configs!['retention.ms'] === undefined &&
      configs!['max.message.bytes'] === '2000000' &&
      configs!['cleanup.policy']!.split(',').sort().join() === 'compact,delete',
    `UpdateTopicConfigs: ${JSON.stringify(configs)}`,
  );
  const { topic } = await call('TopicService/GetTopic', { name });
  expect(topic!.configs!['max.message.bytes'] === '2000000', 'a read after the write does not see it');
  const bad = [{ key: 'retention.ms', operation: 'OPERATION_SET', value: 'soon' }];
  await expectRejection(
    call('TopicService/UpdateTopicConfigs', { name, alterations: bad }),
    'INVALID_ARGUMENT',
    'INVALID_CONFIG',
  );
}

/** Reorders a partition's replicas and checks that the new preferred replica becomes leader. */
async function placement(call: AdminCall, name: string) {
  const first = async () => {
    const { partitions } = await call('TopicService/ListPartitions', { parent: name });
    return partitions!.find(({ partitionIndex }) => partitionIndex === 0)!;
  };
  const before = (await first()).replicaIds!;
  const placements = [{ partitionIndex: 0, replicaIds: [...before.slice(1), before[0]!] }];
  await call('TopicService/ReassignPartitions', { name, placements, validateOnly: true });
  expect(`${(await first()).replicaIds}` === `${before}`, 'validate_only reassigned replicas');
  await call('TopicService/ReassignPartitions', { name, placements });
  expect(`${(await first()).replicaIds}` === `${placements[0]!.replicaIds}`, `${name}: replicas stayed ${before}`);
  await until('nothing to be reassigned', 10_000, async () => {
    const { reassignments = [] } = await call('TopicService/ListReassignments', { parent: name });
    return reassignments.length === 0;
  });
  await expectRejection(
    call('TopicService/CancelReassignments', { name, partitionIndexes: [0] }),
    'FAILED_PRECONDITION',
    'NO_REASSIGNMENT_IN_PROGRESS',
  );
  const electionType = 'ELECTION_TYPE_PREFERRED';
  await call('TopicService/ElectLeaders', { name, partitionIndexes: [0], electionType });
  expect((await first()).leaderId === before[1], `ElectLeaders: ${JSON.stringify(await first())}`);
}

/** Calls the methods that change the cluster, as far as that is harmless. */
async function clusterChanges(call: AdminCall, cluster: Cluster) {
  const name = 'features/eligible.leader.replicas.version';
  const { feature } = await call('ClusterService/GetFeature', { name });
  expect(feature!.finalizedLevel === 1 && feature!.supported!.maxLevel! >= 1, `GetFeature: ${JSON.stringify(feature)}`);
  const lower = { name, level: 0, direction: 'DIRECTION_SAFE_DOWNGRADE', validateOnly: true };
  await call('ClusterService/UpdateFeature', lower);
  const { feature: after } = await call('ClusterService/GetFeature', { name });
  expect(after!.finalizedLevel === 1, 'validate_only changed a feature');
  const unknown = { name: 'brokers/77' };
  await expectRejection(call('BrokerService/UnregisterBroker', unknown), 'NOT_FOUND', 'BROKER_ID_NOT_REGISTERED');
  const nodeId = cluster.ids('controller')[0];
  const directoryId = 'AAAAAAAAAAAAAAAAAAAAew';
  const newcomer = { nodeId, directoryId, host: '127.0.0.1', port: 9, timeout: '1s' };
  await expectRejection(call('QuorumService/AddVoter', newcomer), 'ALREADY_EXISTS', 'DUPLICATE_VOTER');
  await expectRejection(call('QuorumService/RemoveVoter', { nodeId, directoryId }), 'NOT_FOUND', 'VOTER_NOT_FOUND');
}

/** This cluster has no authorizer; case `security/authentication` has one. */
async function acls(call: AdminCall) {
  const acl = { resourceType: 'TOPIC', resourceName: 'warm', principal: 'User:alice', operation: 'READ' };
  for (const [method, request] of [
    ['ListAcls', {}],
    ['CreateAcl', { acl }],
    ['DeleteAcl', { acl }],
  ] as const)
    await expectRejection(call(`AclService/${method}`, request), 'FAILED_PRECONDITION', 'SECURITY_DISABLED');
}

async function topics(call: AdminCall, name: string) {
  const listed = await allPages(call, 'TopicService/ListTopics', {}, (page) => page.topics);
  expect(
    listed.some((each) => each.name === name),
    `ListTopics: ${listed.map((each) => each.name)}`,
  );
  expect(!listed.some(({ internal }) => internal), 'ListTopics shows internal topics unasked');
  await topicConfigs(call, name);
  const { topic } = await call('TopicService/AddPartitions', { name, partitionCount: 5 });
  expect(topic!.partitionCount === 5, `AddPartitions: ${JSON.stringify(topic)}`);
  await expectRejection(
    call('TopicService/AddPartitions', { name, partitionCount: 2 }),
    'INVALID_ARGUMENT',
    'INVALID_PARTITIONS',
  );
  const partitions = await allPages(
    call,
    'TopicService/ListPartitions',
    { parent: name, includeLogs: true },
    (page) => page.partitions,
  );
  expect(partitions.length === 5, `ListPartitions: ${partitions.length} partitions`);
  for (const { leaderId, replicaIds, isrIds, log } of partitions)
    expect(
      replicaIds!.length === 3 && replicaIds!.includes(leaderId!) && isrIds!.includes(leaderId!) && log !== undefined,
      'a partition',
    );
  await placement(call, name);
  await call('TopicService/DeleteTopic', { name, validateOnly: true });
  await call('TopicService/GetTopic', { name });
  await call('TopicService/DeleteTopic', { name });
  await expectRejection(call('TopicService/GetTopic', { name }), 'NOT_FOUND', 'UNKNOWN_TOPIC_OR_PARTITION');
}

/** A group with one kcat member can be listed and described, but deleted only once it is empty. */
async function groups(call: AdminCall, cluster: Cluster, topic: string, group: string) {
  const name = `groups/${group}`;
  const member = startMember('kcat', { bootstrap: cluster.bootstrap, topic, group });
  try {
    const offsets = await until(`${group} to commit everything`, 30_000, async () => {
      const response = await call('GroupService/ListGroupOffsets', { parent: name }).catch((error: AdminError) => {
        if (error.code === 'NOT_FOUND' || error.code === 'UNAVAILABLE') return { offsets: undefined };
        throw error;
      });
      const committed = (response.offsets ?? []).reduce((sum, each) => sum + Number(each.committedOffset ?? 0), 0);
      return committed === records ? response.offsets : undefined;
    });
    for (const { lag, topic: of } of offsets)
      expect(Number(lag) === 0 && of === `topics/${topic}`, `offsets: ${JSON.stringify(offsets)}`);
    const listed = await allPages(call, 'GroupService/ListGroups', {}, (page) => page.groups);
    expect(
      listed.some((each) => each.groupId === group),
      `ListGroups: ${JSON.stringify(listed)}`,
    );
    const stable = await call('GroupService/ListGroups', { states: ['GROUP_STATE_EMPTY'] });
    expect(!(stable.groups ?? []).some((each) => each.groupId === group), 'a live group is listed as empty');
    const { group: described } = await call('GroupService/GetGroup', { name });
    const assigned = described!.members![0]!.assignments!.flatMap(({ partitionIndexes }) => partitionIndexes);
    expect(
      described!.state === 'GROUP_STATE_STABLE' && described!.members!.length === 1 && assigned.length === 3,
      `GetGroup: ${JSON.stringify(described)}`,
    );
    await expectRejection(call('GroupService/DeleteGroup', { name }), 'FAILED_PRECONDITION', 'NON_EMPTY_GROUP');
    const of = { name, topic: `topics/${topic}` };
    const reset = (target: AdminRequest<'GroupService/ResetGroupOffsets'>) =>
      call('GroupService/ResetGroupOffsets', { ...of, ...target });
    await expectRejection(reset({ offset: 0 }), 'FAILED_PRECONDITION', 'NON_EMPTY_GROUP');
    await expectRejection(
      call('GroupService/DeleteGroupOffsets', of),
      'FAILED_PRECONDITION',
      'GROUP_SUBSCRIBED_TO_TOPIC',
    );
    await member.stop();
    const committed = async () => (await call('GroupService/ListGroupOffsets', { parent: name })).offsets ?? [];
    const targets = [
      [{ position: 'LOG_POSITION_START' }, records],
      [{ time: '2999-01-01T00:00:00Z' }, 0],
      [{ time: '2001-01-01T00:00:00Z' }, records],
    ] as const;
    for (const [target, expected] of targets) {
      await reset(target);
      const lag = (await committed()).reduce((sum, each) => sum + Number(each.lag), 0);
      expect(lag === expected, `a lag of ${lag} after a reset to ${JSON.stringify(target)}`);
    }
    await call('GroupService/DeleteGroupOffsets', { ...of, partitionIndexes: [0, 2] });
    expect(
      `${(await committed()).flatMap((each) => (each.committedOffset ? [each.partitionIndex] : []))}` === '1',
      'DeleteGroupOffsets left others',
    );
    await call('GroupService/DeleteGroup', { name, validateOnly: true });
    await call('GroupService/DeleteGroup', { name });
    await expectRejection(call('GroupService/GetGroup', { name }), 'NOT_FOUND', 'GROUP_ID_NOT_FOUND');
  } finally {
    member.kill();
  }
}

/** Checks reflection: both tools and both versions list the services, and every type can be described. */
async function listAndDescribe(address: string) {
  const lines = (text: string) =>
    text
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== '');
  const listed = lines((await runGrpcurl(address, 'list')).stdout);
  const services = listed.filter((service) => service.startsWith(`${adminPackage}.`));
  expect(services.length >= 5 && listed.includes('grpc.health.v1.Health'), `grpcurl list: ${listed}`);
  for (const version of ['grpc-v1', 'grpc-v1alpha']) {
    const { stdout, stderr } = await runBufCurl(address, '', '--list-services', '--reflect-protocol', version);
    for (const service of services) expect(lines(stdout).includes(service), `${version} lists ${stdout} ${stderr}`);
  }
  const types = new Set<string>();
  for (const service of listed) {
    const { code, stdout, stderr } = await runGrpcurl(address, 'describe', service);
    expect(code === 0, `grpcurl describe ${service}: ${stderr}`);
    for (const [, type] of stdout.matchAll(/\.([\w.]+) \)/g)) types.add(type!);
  }
  for (const type of types) {
    const { code, stdout, stderr } = await runGrpcurl(address, 'describe', type);
    expect(code === 0 && stdout.includes('message'), `grpcurl describe ${type}: ${stdout}${stderr}`);
  }
  const { stdout } = await runGrpcurl(address, 'grpc.health.v1.Health/Check');
  const { status }: { status: string } = JSON.parse(stdout);
  expect(status === 'SERVING', `grpcurl's health check: ${stdout}`);
}

export async function run(note: Note) {
  const cluster = await startCluster({ gateways: 1, shims: 1 });
  let zookeeper;
  try {
    const gateway = cluster.ids('gateway')[0]!;
    const grpc = cluster.listener('gateway', gateway, 'GRPC');
    const http = cluster.listener('gateway', gateway, 'HTTP');
    zookeeper = await startKazoo(cluster.listener('zookeeper', cluster.ids('zookeeper')[0]!, 'ZOOKEEPER'));
    await listAndDescribe(grpc);
    const plain = adminCallers.grpcurl({ grpc });
    await plain('TopicService/CreateTopic', {
      topic: { name: 'topics/warm', partitionCount: 3, replicationFactor: 3 },
    });
    await produceLines(cluster.bootstrap, 'warm', (stdin) => stdin.end('record\n'.repeat(records)));
    for (const [name, caller] of Object.entries(adminCallers)) {
      const call = caller({ grpc, http });
      const topic = `by.${name.replaceAll(' ', '-')}`;
      try {
        await clusterAndQuorum(call, cluster);
        await brokers(call, cluster);
        await clusterChanges(call, cluster);
        await acls(call);
        const seen = await createdIsSeen(call, cluster, zookeeper, topic);
        await topics(call, `topics/${topic}`);
        await groups(call, cluster, 'warm', `group.${topic}`);
        note(`${name}: a new topic seen everywhere after ${Math.round(seen)} ms`);
      } catch (error) {
        throw new Error(`by ${name}: ${error instanceof Error ? error.message : error}`, { cause: error });
      }
    }
  } finally {
    zookeeper?.kill();
    await cluster.stop();
  }
}
