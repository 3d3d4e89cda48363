import { clusterWith } from '../testing/partition-fixture';
import { REQUEST_DEFAULTS, idNamed, nameOf } from '../testing/scenario';
import { assignDirectories } from './assign-directories';

it('records the first directory given for a replica, and ignores partitions that the broker does not host', () => {
  const { scenario, topicId, stateNow } = clusterWith([{}, { replicas: [2], isr: [2], leader: 2 }]);
  scenario.start(1, { dir: 'disk1,a,b', clean: true });
  const place = (partition: number, name: string) => ({ topicId, partition, directoryId: idNamed(name) });
  const assignments = [place(0, 'a'), place(0, 'b'), place(1, 'a')];
  const request = { ...REQUEST_DEFAULTS, brokerId: 1, brokerEpoch: scenario.epochOf(1), assignments };
  expect(scenario.commit(assignDirectories(scenario.image, request, scenario)).ok).toBe(true);
  expect(stateNow()?.directories.map(nameOf)).toEqual(['a', 'disk2', 'disk3']);
  expect(scenario.lastRecords).toHaveLength(1);
});
