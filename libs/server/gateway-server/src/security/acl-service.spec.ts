import type { MetadataRecord } from '@milena/metadata';
import { GatewayFixture } from '../testing/gateway-fixture';

const acl = (principal: string, resourceName: string): MetadataRecord => ({
  type: 'AccessControlEntryRecord',
  resourceType: 'TOPIC',
  resourceName,
  patternType: 'LITERAL',
  principal,
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
});

it('filters, sorts and pages ACLs', async () => {
  const fixture = new GatewayFixture({ 'authorizer.class.name': 'any', 'allow.everyone.if.no.acl.found': 'true' });
  fixture.log.commit([acl('User:alice', 'a'), acl('User:bob', 'b'), acl('User:alice', 'c')]);
  await fixture.pollReadiness(2);
  const request = { filter: 'principal = "User:alice"', orderBy: 'resource_name desc', pageSize: 1 };
  const first = await fixture.call('AclService/ListAcls', request);
  expect(first).toMatchObject({ acls: [{ resourceName: 'c' }] });
  const second = await fixture.call('AclService/ListAcls', { ...request, pageToken: first['nextPageToken'] });
  expect(second).toMatchObject({ acls: [{ resourceName: 'a' }] });
  expect(second['nextPageToken']).toBeFalsy();
});
