import type { RegisterBrokerRecord } from '@milena/metadata';
import { offset } from '@milena/model';
import { idNamed, Scenario } from '../testing/scenario';
import { registerLiveBroker } from './register-live-broker';

/** Step limits below the broker's partition count. */
const limits = { recordsMax: 2, partitionsMax: 3 };

const cameBack: RegisterBrokerRecord = {
  type: 'RegisterBrokerRecord',
  brokerId: 1,
  brokerEpoch: offset(7),
  incarnationId: idNamed('again'),
  listeners: [],
  features: [],
  fenced: false,
  inControlledShutdown: false,
  logDirectories: [],
};

describe('registerLiveBroker', () => {
  it('registers a broker with more partitions than one step examines, once they are updated', () => {
    const scenario = new Scenario();
    scenario.start(1);
    scenario.start(2);
    const assignments = Array.from({ length: 10 }, (_, partition) => ({ partition, brokerIds: [1, 2] }));
    scenario.createTopics([{ name: 't', assignments }]);
    // The broker restarted before any partition of its previous incarnation was updated.
    scenario.append([{ type: 'UnregisterBrokerRecord', brokerId: 1, brokerEpoch: offset(scenario.epochOf(1)) }]);
    const steps: number[] = [];
    while (scenario.image.broker(1) === undefined && steps.length < 10) {
      const { records } = registerLiveBroker(scenario.image, cameBack, scenario.defaults, limits);
      scenario.append(records);
      steps.push(records.length);
    }
    expect(steps).toEqual([2, 2, 2, 2, 2, 1]);
    expect([...scenario.image.topicByName('t')!.partitions()].map(({ leader, isr }) => [leader, ...isr])).toEqual(
      Array.from({ length: 10 }, () => [2, 2]),
    );
    expect(scenario.image.broker(1)).toMatchObject({ epoch: 7, fenced: true });
  });
});
