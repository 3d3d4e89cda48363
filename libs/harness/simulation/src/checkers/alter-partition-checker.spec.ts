import type { AlterPartitionResponse } from '@milena/controller';
import type { BrokerRegistration } from '@milena/metadata';
import { failure, NO_OFFSET, success } from '@milena/model';
import { createWorld } from '../world';
import { AlterPartitionChecker } from './alter-partition-checker';

const STATE = { leaderEpoch: 0, partitionEpoch: 3, leaderRecoveryState: 'RECOVERED' } as const;
const ACCEPTED = success({ ...STATE, leader: 1, isr: [1, 2] });
const REJECTED = failure('INELIGIBLE_REPLICA', '');

interface Exchange {
  readonly result: AlterPartitionResponse['topics'][number]['partitions'][number]['result'];
  /** When the request was sent. All responses arrive at time 0. */
  readonly sentMs?: number;
  /** Broker epoch in the request for the new ISR member, which is registered with epoch 20. */
  readonly brokerEpoch?: number;
}

it.each<[string, readonly Exchange[], string | undefined]>([
  ['a request that is sent again after its rejection', [{ result: REJECTED }, { result: ACCEPTED }], undefined],
  ['a copy from before the rejection', [{ result: REJECTED }, { result: ACCEPTED, sentMs: -1 }], 'P9'],
  [
    'a new proposal that is in flight while one with a stale broker epoch is rejected',
    [
      { result: REJECTED, brokerEpoch: 10 },
      { result: ACCEPTED, sentMs: -1 },
    ],
    undefined,
  ],
  ['a stale broker epoch that is rejected', [{ result: REJECTED, brokerEpoch: 10 }], undefined],
  ['a stale broker epoch that is accepted', [{ result: ACCEPTED, brokerEpoch: 10 }], 'P13'],
])('checks %s', (_name, responses, broken) => {
  const world = createWorld(1);
  const verdicts = new AlterPartitionChecker(world);
  for (const { result, sentMs = 0, brokerEpoch = 20 } of responses) {
    const newIsr = [
      { brokerId: 1, brokerEpoch: -1 },
      { brokerId: 2, brokerEpoch },
    ];
    const topics = [{ topicId: 't', partitions: [{ ...STATE, partition: 0, minInsyncReplicas: 1, newIsr, result }] }];
    verdicts.check({
      request: { principal: '', brokerId: 1, brokerEpoch: 20, topics },
      response: { topics, metadataOffset: NO_OFFSET },
      sentMs,
      before: { broker: () => ({ epoch: 20 }) as BrokerRegistration },
    });
  }
  expect(world.violation?.invariant.split(' ')[0]).toBe(broken);
});
