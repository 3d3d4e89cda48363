import { emptyRemoteLog, offset } from '@milena/model';
import { overtakenPartitions } from './overtaken-partitions';

it.each([
  [9, false],
  [10, true],
  [19, true],
  [20, false],
])('a log start that moves from 10 to 20 overtakes a group at %d: %s', (committed, isOvertaken) => {
  const backup = { kind: 'tiered', topicId: 't', partition: 0, state: emptyRemoteLog(2, offset(20)) } as const;
  const before = { remoteLog: () => emptyRemoteLog(1, offset(10)) };
  expect([...overtakenPartitions([backup], before, () => [committed])]).toEqual(isOvertaken ? ['t/0'] : []);
});
