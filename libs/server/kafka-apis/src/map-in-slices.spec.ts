import { describeConfigs } from '@milena/kafka-protocol';
import { FakeBroker } from './testing/fake-broker';

it('serves other requests while it processes a large one', async () => {
  const broker = new FakeBroker();
  const names = Array.from({ length: 5000 }, (_, index) => `topic-${index}`);
  const describe = (topics: readonly string[]) =>
    broker.call(describeConfigs, 4, {
      resources: topics.map((resourceName) => ({ resourceType: 2, resourceName, configurationKeys: null })),
    });
  let isDone = false;
  const large = describe(names).finally(() => (isDone = true));
  await describe(['small']);
  expect(isDone).toBe(false);
  while (!isDone) await broker.passTime(1);
  expect((await large).results.map(({ resourceName }) => resourceName)).toEqual(names);
});
