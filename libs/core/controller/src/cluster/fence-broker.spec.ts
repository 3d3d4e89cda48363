import { NO_NODE } from '@milena/model';
import { clusterWith } from '../testing/partition-fixture';

describe('brokers that are fenced together', () => {
  function setUp() {
    const { scenario, stateNow } = clusterWith([{}]);
    return { scenario, stateNow, together: [1, 2, 3].map((id) => scenario.image.broker(id)!) };
  }

  it('all stay eligible, and none of them is elected in between', () => {
    const { scenario, stateNow, together } = setUp();
    for (const { id } of together) scenario.fence(id, together);
    expect(stateNow()).toMatchObject({ leader: NO_NODE, isr: [], elr: [1, 2, 3], lastKnownElr: [1] });
  });

  it('may include a broker that was unregistered meanwhile', () => {
    const { scenario, stateNow, together } = setUp();
    scenario.append([{ type: 'UnregisterBrokerRecord', brokerId: 3, brokerEpoch: together[2]!.epoch }]);
    scenario.fence(1, together);
    expect(stateNow()).toMatchObject({ leader: NO_NODE, isr: [], elr: [1, 2, 3] });
  });
});
