import type { PartitionState } from '@milena/metadata';
import { success, ZERO_UUID } from '@milena/model';
import { modeRecord } from '../balancing/mode-record';
import { clusterWith } from '../testing/partition-fixture';
import { REQUEST_DEFAULTS, idNamed, nameOf, Scenario } from '../testing/scenario';
import { alterPartition, type AlterPartitionProposal } from './alter-partition';

function led(): Scenario {
  const scenario = new Scenario();
  for (const brokerId of [1, 2, 3]) scenario.start(brokerId);
  scenario.createTopics([{ name: 't', assignments: [{ partition: 0, brokerIds: [1, 2, 3] }] }]);
  return scenario;
}

function proposal(...isr: readonly number[]): AlterPartitionProposal {
  return {
    partition: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    newIsr: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
    leaderRecoveryState: 'RECOVERED',
    minInsyncReplicas: 1,
  };
}

describe('alterPartition', () => {
  it('rejects a second proposal for the same partition, whose partition epoch would be stale', () => {
    const scenario = led();
    const topicId = scenario.image.topicByName('t')!.id;
    const response = scenario.commit(
      alterPartition(
        scenario.image,
        {
          principal: 'User:broker',
          brokerId: 1,
          brokerEpoch: scenario.epochOf(1),
          topics: [
            { topicId, partitions: [proposal(1, 2), proposal(1, 3)] },
            { topicId, partitions: [proposal(1)] },
          ],
        },
        { defaults: scenario.defaults },
      ),
    );
    const results = response.ok ? response.value.topics.flatMap(({ partitions }) => partitions) : [];
    expect(results.map(({ result }) => (result.ok ? result.value.isr : result.error.code))).toEqual([
      [1, 2],
      'INVALID_REQUEST',
      'INVALID_REQUEST',
    ]);
    expect(scenario.image.partition(topicId, 0)).toMatchObject({ isr: [1, 2], partitionEpoch: 1 });
    expect(response).toMatchObject(success({}));
  });
});

describe('an ISR proposal', () => {
  function decided(
    state: Partial<PartitionState>,
    wanted: AlterPartitionProposal,
    before?: (scenario: Scenario) => void,
  ) {
    const { scenario, topicId, stateNow } = clusterWith([{ leaderEpoch: 0, partitionEpoch: 0, ...state }]);
    before?.(scenario);
    const request = {
      ...REQUEST_DEFAULTS,
      brokerId: 1,
      brokerEpoch: scenario.epochOf(1),
      topics: [{ topicId, partitions: [wanted] }],
    };
    const response = scenario.commit(alterPartition(scenario.image, request, scenario));
    return { ...stateNow()!, result: response.ok ? response.value.topics[0]!.partitions[0]!.result : response };
  }

  it('changes nothing if it only reorders the members, but does if it replaces one', () => {
    expect(decided({ isr: [2, 1] }, proposal(1, 2))).toMatchObject({ isr: [2, 1], partitionEpoch: 0 });
    expect(decided({ isr: [2, 1] }, proposal(1, 3))).toMatchObject({ isr: [1, 3], partitionEpoch: 1 });
  });

  it.each([
    ['hands over to the next in-sync replica', [1, 2, 3], [], 2],
    ['skips a replica in maintenance mode', [1, 2, 3], [2], 3],
    ['keeps the leader if it is the only in-sync replica', [1], [], 1],
  ])('from a leader that resigns %s', (_name, isr, inMaintenance, leader) => {
    const after = decided({ isr }, { ...proposal(...isr), resigns: true }, (scenario) =>
      scenario.append(inMaintenance.map((id) => modeRecord(id, 'MAINTENANCE'))),
    );
    expect(after).toMatchObject({
      leader,
      result: leader === 1 ? { ok: true } : { error: { code: 'NEW_LEADER_ELECTED' } },
    });
  });

  it('from a leader that is still recovering is accepted', () => {
    const recovering = { leaderRecoveryState: 'RECOVERING' } as const;
    expect(decided({ isr: [1], ...recovering }, { ...proposal(1), ...recovering }).result.ok).toBe(true);
  });

  it.each([
    [4, 'broker 4 is not registered'],
    [2, 'broker 2 is shutting down'],
  ])('of broker %i is rejected permanently: %s', (id, message) => {
    const after = decided({ replicas: [1, 2, 4], isr: [1] }, proposal(1, id), (scenario) => {
      const broker = { brokerId: 2, brokerEpoch: scenario.image.broker(2)!.epoch };
      scenario.append([{ type: 'BrokerRegistrationChangeRecord', ...broker, inControlledShutdown: true }]);
    });
    expect(after).toMatchObject({
      result: { error: { code: 'INELIGIBLE_REPLICA', message } },
      isr: [1],
      partitionEpoch: 1,
    });
  });

  it('replaces the offline log directory of an ISR member, and of no other replica', () => {
    const directories = [ZERO_UUID, idNamed('lost2'), idNamed('lost3')];
    expect(decided({ isr: [1], directories }, proposal(1, 2)).directories.map(nameOf)).toEqual(['-', 'disk2', 'lost3']);
  });
});
