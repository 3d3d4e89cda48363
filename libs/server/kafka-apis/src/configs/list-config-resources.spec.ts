import { listConfigResources } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

async function listed(version: number, resourceTypes: readonly number[] = []) {
  const broker = new FakeBroker();
  const set = (resourceType: 'GROUP' | 'CLIENT_METRICS', resourceName: string, name: string, value: string) =>
    broker.commit([{ type: 'ConfigRecord', resourceType, resourceName, name, value }]);
  set('GROUP', 'readers', 'consumer.session.timeout.ms', '50000');
  set('CLIENT_METRICS', 'slow', 'interval.ms', '1000');
  const { configResources } = await broker.call(listConfigResources, version, { resourceTypes });
  return configResources.map(({ resourceType, resourceName }) => `${resourceType} ${resourceName}`);
}

describe('ListConfigResources', () => {
  it('lists all config resources, or those of the requested types', async () => {
    expect((await listed(1)).sort()).toEqual([
      '16 slow',
      '2 audit',
      '2 events',
      '32 readers',
      '4 1',
      '4 2',
      '4 3',
      '8 1',
      '8 2',
      '8 3',
    ]);
    expect(await listed(1, [4, 32, 4])).toEqual(['4 1', '4 2', '4 3', '32 readers']);
  });

  it('lists only client metrics subscriptions in version 0', async () => {
    expect(await listed(0)).toEqual(['16 slow']);
  });

  it('rejects unknown resource types', async () => {
    const response = await new FakeBroker().call(listConfigResources, 1, { resourceTypes: [7] });
    expect(response.errorCode).toBe(errorCode('UNSUPPORTED_VERSION'));
  });
});
