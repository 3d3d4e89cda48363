import type { BrokerRegistration } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { linkCoordinator } from './link-coordinator';

const LINK_IDS = Array.from({ length: 90 }, (_, index) => uuidFromBytes(Buffer.alloc(16, index + 1)));

function coordinators(third: Partial<BrokerRegistration>, ids = [1, 2, 3]) {
  const brokers = ids.map((id) => ({ id, fenced: false, inControlledShutdown: false, ...(id === 3 && third) }));
  return LINK_IDS.map((id) => linkCoordinator({ brokers: () => brokers as BrokerRegistration[] }, id));
}

describe('linkCoordinator', () => {
  it('spreads links over the brokers', () => {
    for (const id of [1, 2, 3]) expect(coordinators({}).filter((each) => each === id).length).toBeGreaterThan(15);
  });

  it.each([{ fenced: true }, { inControlledShutdown: true }])(
    'moves only the links of a broker that is %j',
    (state) => {
      const before = coordinators({});
      const after = coordinators(state);
      expect(after).not.toContain(3);
      expect(after.filter((_, index) => before[index] !== 3)).toEqual(before.filter((id) => id !== 3));
      expect(coordinators(state, [3])[0]).toBeUndefined();
    },
  );
});
