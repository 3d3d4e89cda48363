import { alterPartitionReassignmentsRpc, electLeadersRpc } from '@milena/cluster-protocol';
import type { MetadataRecord } from '@milena/metadata';
import { failure, NO_OFFSET, success } from '@milena/model';
import { broker, GatewayFixture, testUuid, topic } from '../testing/gateway-fixture';

const moving = (index: number, adding: readonly number[], removing: readonly number[]): MetadataRecord => ({
  type: 'PartitionChangeRecord',
  topicId: testUuid(1),
  partitionId: index,
  replicas: [1, 2, ...adding],
  directories: [testUuid(201), testUuid(202), ...adding.map((id) => testUuid(200 + id))],
  addingReplicas: adding,
  removingReplicas: removing,
});
const orders = [broker(1), broker(2), broker(3), ...topic('orders', 1, [1, 2, 1])];
const name = 'topics/orders';
const partition = (index: number) => `topics/orders/partitions/${index}`;

describe('TopicService, reassignments and elections', () => {
  it('reassigns partitions, and reports which reassignments started and which failed', async () => {
    const fixture = await GatewayFixture.with(orders);
    fixture.controller(alterPartitionReassignmentsRpc, (request) => {
      expect(request).toMatchObject({
        principal: 'User:ANONYMOUS',
        allowReplicationFactorChange: false,
        validateOnly: false,
        topics: [
          {
            name: 'orders',
            partitions: [
              { partition: 0, target: [3, 2] },
              { partition: 1, target: [1, 2] },
              { partition: 9, target: [1, 2] },
            ],
          },
        ],
      });
      const partitions = [
        { partition: 0, result: success(null) },
        { partition: 1, result: success(null) },
        { partition: 9, result: failure('UNKNOWN_TOPIC_OR_PARTITION', 'no such partition') },
      ];
      const metadataOffset = fixture.log.commit([moving(0, [3], [1])]);
      return success({ topics: [{ name: 'orders', partitions }], metadataOffset });
    });
    const placements = [
      { partitionIndex: 0, replicaIds: [3, 2] },
      { partitionIndex: 1, replicaIds: [1, 2] },
      { partitionIndex: 9, replicaIds: [1, 2] },
    ];
    const response = await fixture.call('TopicService/ReassignPartitions', {
      name,
      placements,
      keepReplicationFactor: true,
    });
    expect(response).toMatchObject({
      reassignments: [
        {
          partition: partition(0),
          replicaIds: [1, 2, 3],
          addingReplicaIds: [3],
          removingReplicaIds: [1],
          isrIds: [1, 2],
        },
      ],
      failures: [{ partition: partition(9), error: 'UNKNOWN_TOPIC_OR_PARTITION', errorMessage: 'no such partition' }],
    });
    const none = await fixture.call('TopicService/ReassignPartitions', { name });
    expect(none.failure?.violations).toMatchObject([{ field: 'placements' }]);
  });

  it('fails with the first error if no partition succeeded', async () => {
    const fixture = await GatewayFixture.with(orders);
    fixture.controller(alterPartitionReassignmentsRpc, () => {
      const partitions = [
        { partition: 1, result: failure('NO_REASSIGNMENT_IN_PROGRESS', 'nothing is being reassigned') },
      ];
      return success({ topics: [{ name: 'orders', partitions }], metadataOffset: NO_OFFSET });
    });
    const { failure: failed } = await fixture.call('TopicService/CancelReassignments', { name, partitionIndexes: [1] });
    expect(failed).toMatchObject({
      code: 'NO_REASSIGNMENT_IN_PROGRESS',
      about: { topic: 'topics/orders', partition: partition(1) },
    });
  });

  it('rejects more than 10,000 elements in a repeated field, and names the field', async () => {
    const fixture = await GatewayFixture.with(orders);
    const partitionIndexes = Array<number>(10_001).fill(0);
    const { failure: failed } = await fixture.call('TopicService/CancelReassignments', { name, partitionIndexes });
    expect(failed).toMatchObject({
      code: 'INVALID_REQUEST',
      message: 'partition_indexes: must contain no more than 10000 item(s)',
    });
  });

  it("cancels a topic's reassignments in progress, and does nothing if there are none", async () => {
    const fixture = await GatewayFixture.with(orders);
    expect(await fixture.call('TopicService/CancelReassignments', { name })).toEqual({});
    fixture.log.commit([moving(2, [3], [])]);
    await fixture.pollReadiness();
    fixture.controller(alterPartitionReassignmentsRpc, ({ topics }) => {
      expect(topics).toEqual([{ name: 'orders', partitions: [{ partition: 2, target: undefined }] }]);
      const partitions = [{ partition: 2, result: success(null) }];
      return success({ topics: [{ name: 'orders', partitions }], metadataOffset: NO_OFFSET });
    });
    expect(await fixture.call('TopicService/CancelReassignments', { name })).toEqual({ partitions: [partition(2)] });
  });

  it('lists the reassignments of one topic or of all topics, page by page', async () => {
    const fixture = await GatewayFixture.with([...orders, moving(0, [3], []), moving(2, [3], [2])]);
    const first = await fixture.call('TopicService/ListReassignments', { parent: 'topics/-', pageSize: 1 });
    expect(first['reassignments']).toMatchObject([{ partition: partition(0) }]);
    const pageToken = first['nextPageToken'];
    const second = await fixture.call('TopicService/ListReassignments', { parent: 'topics/-', pageSize: 1, pageToken });
    expect(second).toMatchObject({ reassignments: [{ partition: partition(2), removingReplicaIds: [2] }] });
    expect(second['nextPageToken']).toBeUndefined();
    const { reassignments } = await fixture.call('TopicService/ListReassignments', { parent: name });
    expect(reassignments).toHaveLength(2);
    const { failure: failed } = await fixture.call('TopicService/ListReassignments', { parent: 'topics/none' });
    expect(failed?.code).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  });

  it('does not fail an election for a partition that has its preferred leader', async () => {
    const fixture = await GatewayFixture.with(orders);
    const partitions = [{ partition: 0, result: failure('ELECTION_NOT_NEEDED', 'not needed') }];
    fixture.controller(electLeadersRpc, () =>
      success({ topics: [{ name: 'orders', partitions }], metadataOffset: NO_OFFSET }),
    );
    const response = await fixture.call('TopicService/ElectLeaders', { name, electionType: 1, partitionIndexes: [0] });
    expect(response).toEqual({
      failures: [{ partition: partition(0), error: 'ELECTION_NOT_NEEDED', errorMessage: 'not needed' }],
    });
  });

  it('elects leaders and, for an entire topic, reports only the partitions that needed an election', async () => {
    const fixture = await GatewayFixture.with(orders);
    fixture.controller(electLeadersRpc, ({ electionType, topics }) => {
      expect([electionType, topics]).toEqual(['PREFERRED', [{ name: 'orders', partitions: [0, 1, 2] }]]);
      const partitions = [
        { partition: 0, result: failure('ELECTION_NOT_NEEDED', '') },
        { partition: 1, result: success(null) },
        { partition: 2, result: failure('PREFERRED_LEADER_NOT_AVAILABLE', 'broker 1 is not in sync') },
      ];
      return success({ topics: [{ name: 'orders', partitions }], metadataOffset: NO_OFFSET });
    });
    const electionType = 1;
    expect(await fixture.call('TopicService/ElectLeaders', { name, electionType })).toEqual({
      partitions: [partition(1)],
      failures: [
        { partition: partition(2), error: 'PREFERRED_LEADER_NOT_AVAILABLE', errorMessage: 'broker 1 is not in sync' },
      ],
    });
    fixture.controller(electLeadersRpc, ({ electionType: type, topics }) => {
      expect([type, topics]).toEqual(['UNCLEAN', undefined]);
      return success({ topics: [], metadataOffset: NO_OFFSET });
    });
    expect(await fixture.call('TopicService/ElectLeaders', { name: 'topics/-', electionType: 2 })).toEqual({});
    const unspecified = await fixture.call('TopicService/ElectLeaders', { name });
    expect(unspecified.failure?.violations).toMatchObject([{ field: 'election_type' }]);
  });
});
