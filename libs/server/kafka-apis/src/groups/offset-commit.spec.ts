import type { CommitOffsetsRequest } from '@milena/groups';
import { offsetCommit } from '@milena/kafka-protocol';
import { errorCode, type ErrorName } from '@milena/model';
import { AUDIT, EVENTS, FakeBroker, testUuid } from '../testing/fake-broker';

const MEMBER = { groupId: 'g', generationIdOrMemberEpoch: 3, memberId: 'm1' };

function broker(error: ErrorName = 'NONE') {
  const fake = new FakeBroker();
  const requested: CommitOffsetsRequest[] = [];
  fake.groups = {
    commitOffsets: (request) => {
      requested.push(request);
      const topics = request.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => ({ partition, error })),
      }));
      return Promise.resolve({ topics });
    },
  };
  return { fake, requested };
}

function commitOf(partitionIndex: number) {
  return { partitionIndex, committedOffset: 40 + partitionIndex, committedMetadata: null };
}

describe('OffsetCommit', () => {
  it('commits existing partitions and rejects the rest, in request order', async () => {
    const { fake, requested } = broker();
    const topics = [
      { name: 'nosuch', partitions: [commitOf(0)] },
      { name: EVENTS.name, partitions: [commitOf(9), commitOf(1)] },
    ];
    const response = await fake.call(offsetCommit, 8, { ...MEMBER, groupInstanceId: 'static', topics });
    const unknown = errorCode('UNKNOWN_TOPIC_OR_PARTITION');
    expect(response.topics).toMatchObject([
      { name: 'nosuch', partitions: [{ partitionIndex: 0, errorCode: unknown }] },
      {
        name: EVENTS.name,
        partitions: [
          { partitionIndex: 9, errorCode: unknown },
          { partitionIndex: 1, errorCode: 0 },
        ],
      },
    ]);
    const partitions = [{ partition: 1, offset: 41, leaderEpoch: -1, metadata: '' }];
    const committed = { groupId: 'g', generationId: 3, memberId: 'm1', topics: [{ topic: EVENTS.name, partitions }] };
    expect(requested).toEqual([{ ...committed, groupInstanceId: 'static', knowsMemberEpochs: false }]);
  });

  it('does not call the coordinator if no partition exists', async () => {
    const { fake, requested } = broker();
    await fake.call(offsetCommit, 8, { ...MEMBER, topics: [{ name: 'nosuch', partitions: [commitOf(0)] }] });
    expect(requested).toEqual([]);
  });

  it('identifies topics by id in version 10', async () => {
    const { fake, requested } = broker();
    const topics = [
      { topicId: AUDIT.id, partitions: [commitOf(0)] },
      { topicId: testUuid(99), partitions: [commitOf(0)] },
    ];
    const response = await fake.call(offsetCommit, 10, { ...MEMBER, topics });
    expect(response.topics).toMatchObject([
      { topicId: AUDIT.id, partitions: [{ errorCode: 0 }] },
      { topicId: testUuid(99), partitions: [{ errorCode: errorCode('UNKNOWN_TOPIC_ID') }] },
    ]);
    expect(requested[0]?.topics).toMatchObject([{ topic: AUDIT.name }]);
  });

  it('passes on the retention time of old versions, unless it is the default', async () => {
    const { fake, requested } = broker();
    const topics = [{ name: AUDIT.name, partitions: [commitOf(0)] }];
    await fake.call(offsetCommit, 2, { ...MEMBER, retentionTimeMs: 5000, topics });
    await fake.call(offsetCommit, 4, { ...MEMBER, topics });
    expect(requested[0]).toMatchObject({ retentionTimeMs: 5000 });
    expect(requested[1]).not.toHaveProperty('retentionTimeMs');
  });

  it('maps GROUP_ID_NOT_FOUND to ILLEGAL_GENERATION before version 9', async () => {
    const { fake } = broker('GROUP_ID_NOT_FOUND');
    const topics = [{ name: AUDIT.name, topicId: AUDIT.id, partitions: [commitOf(0)] }];
    const errorIn = async (version: number) =>
      (await fake.call(offsetCommit, version, { ...MEMBER, topics })).topics[0]?.partitions[0]?.errorCode;
    expect(await errorIn(8)).toBe(errorCode('ILLEGAL_GENERATION'));
    expect(await errorIn(9)).toBe(errorCode('GROUP_ID_NOT_FOUND'));
  });
});
