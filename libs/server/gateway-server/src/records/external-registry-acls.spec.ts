import { failure } from '@milena/model';
import { broker, GatewayFixture, topic } from '../testing/gateway-fixture';

it("lets an external registry show a caller only the subjects that the cluster's ACLs allow", async () => {
  const readable: string[] = [];
  const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' }, undefined, (_locator, mayRead) => {
    readable.push(...['orders', 'salaries'].filter((subject) => mayRead?.(subject) !== false));
    return Promise.resolve(failure('RESOURCE_NOT_FOUND', 'unknown'));
  });
  const acl = {
    type: 'AccessControlEntryRecord',
    resourceName: 'orders',
    patternType: 'LITERAL',
    principal: 'User:*',
    host: '*',
    permissionType: 'ALLOW',
  } as const;
  fixture.log.commit([
    broker(1),
    ...topic('orders', 1, [1]),
    { ...acl, resourceType: 'TOPIC', operation: 'WRITE' },
    { ...acl, resourceType: 'SUBJECT', operation: 'READ' },
  ]);
  await fixture.pollReadiness(2);
  await fixture.call('RecordService/ProduceRecords', {
    parent: 'topics/orders',
    records: [{ valueData: { case: 'value', value: '{}' } }],
    valueSerde: { subject: 'subjects/salaries' },
  });
  expect(readable).toEqual(['orders']);
});
