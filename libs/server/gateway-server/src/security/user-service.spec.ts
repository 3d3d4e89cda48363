import { create } from '@bufbuild/protobuf';
import { alterUserScramCredentialsRpc, authorizerRpcs } from '@milena/cluster-protocol';
import type { Acl, MetadataRecord, ScramMechanism } from '@milena/metadata';
import { success } from '@milena/model';
import { UserService } from '@milena/proto/admin/user';
import { withoutSecrets } from '@milena/security';
import { broker, GatewayFixture, served } from '../testing/gateway-fixture';

const old = Buffer.from('old');
const credential = (user: string, mechanism: ScramMechanism): MetadataRecord => ({
  type: 'UserScramCredentialRecord',
  user,
  mechanism,
  salt: old,
  storedKey: old,
  serverKey: old,
  iterations: 4096,
});
const acl = (fields: Partial<Acl>): MetadataRecord => ({
  type: 'AccessControlEntryRecord',
  resourceType: 'TOPIC',
  resourceName: 'orders',
  patternType: 'LITERAL',
  principal: 'User:ANONYMOUS',
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
  ...fields,
});

async function withAlice() {
  const fixture = await GatewayFixture.with([
    credential('alice', 'SCRAM-SHA-256'),
    credential('alice', 'SCRAM-SHA-512'),
  ]);
  fixture.controller(alterUserScramCredentialsRpc, ({ upsertions, deletions }) => {
    const records = [
      ...upsertions.map((each) => ({ type: 'UserScramCredentialRecord' as const, ...each })),
      ...deletions.map((each) => ({ type: 'RemoveUserScramCredentialRecord' as const, ...each })),
    ];
    expect(records).toHaveLength(1);
    return success({ users: [], metadataOffset: fixture.log.commit(records) });
  });
  const keys = () =>
    [...fixture.gateway.image().scramCredentials()].map((each) => `${each.mechanism} ${each.storedKey}`).sort();
  return { fixture, keys };
}

async function secured(records: readonly MetadataRecord[], keys = {}) {
  const fixture = new GatewayFixture({ 'authorizer.class.name': 'any', ...keys });
  fixture.log.commit(records);
  await fixture.pollReadiness(2);
  return fixture;
}

describe('SetUserPassword', () => {
  const request = { name: 'users/alice', password: 'new' };

  it.each([
    [{}, ['SCRAM-SHA-256 key of new', 'SCRAM-SHA-512 key of new']],
    [{ mechanisms: ['SCRAM-SHA-256'] }, ['SCRAM-SHA-256 key of new']],
    [{ validateOnly: true }, ['SCRAM-SHA-256 old', 'SCRAM-SHA-512 old']],
  ])('with %j leaves the credentials %j', async (fields, expected) => {
    const { fixture, keys } = await withAlice();
    expect((await fixture.call('UserService/SetUserPassword', { ...request, ...fields })).failure).toBeUndefined();
    expect(keys()).toEqual(expected);
  });

  it.each([
    [{ password: '' }, 'UNACCEPTABLE_CREDENTIAL'],
    [{ mechanisms: ['SCRAM-SHA-256', 'PLAIN'] }, 'UNSUPPORTED_SASL_MECHANISM'],
  ])('rejects %j', async (fields, code) => {
    const { fixture } = await withAlice();
    expect((await fixture.call('UserService/SetUserPassword', { ...request, ...fields })).failure?.code).toBe(code);
  });

  it('is audited without the password', () => {
    expect(withoutSecrets(create(UserService.method.setUserPassword.input, request))).not.toHaveProperty('password');
  });
});

it('deletes every credential of a user', async () => {
  const { fixture, keys } = await withAlice();
  await fixture.call('UserService/DeleteUser', { name: 'users/alice' });
  expect(keys()).toEqual([]);
  expect((await fixture.call('UserService/GetUser', { name: 'users/alice' })).failure?.code).toBe('RESOURCE_NOT_FOUND');
});

it("shows the caller's effective permissions, and no resource that it may not use", async () => {
  const fixture = await secured([
    acl({ resourceName: 'shop.', patternType: 'PREFIXED', operation: 'WRITE' }),
    acl({ resourceName: 'secret', principal: 'User:*' }),
    acl({ resourceName: 'secret', operation: 'ALL', permissionType: 'DENY' }),
    acl({ resourceName: 'remote', host: '10.0.0.1' }),
    acl({ principal: 'User:bob' }),
  ]);
  expect(await fixture.call('UserService/GetCaller')).toEqual({
    principal: 'User:ANONYMOUS',
    authorizerEnabled: true,
    grpcPort: 9644,
    permissions: [
      { resourceType: 'TOPIC', resourceName: 'shop.', patternType: 'PREFIXED', operations: ['WRITE', 'DESCRIBE'] },
    ],
  });
});

it("explains a broker's decision with the broker's configs, not with the gateway's", async () => {
  const denial = acl({ principal: 'User:bob', permissionType: 'DENY' });
  const fixture = await secured([broker(1), denial], { 'super.users': 'User:ANONYMOUS' });
  const config = { enabled: true, superUsers: ['User:bob'], allowsWithoutAcl: false };
  fixture.server(
    'broker1',
    9094,
    served(authorizerRpcs.getAuthorizerConfig, () => success(config)),
  );
  const request = { principal: 'User:bob', operation: 'read', resourceType: 'topic', resourceName: 'orders' };
  expect(await fixture.call('UserService/ExplainAccess', request)).toMatchObject({
    decision: { allowed: true, cause: 'CAUSE_SUPER_USER' },
    brokerId: 1,
    gatewayDecision: { allowed: false, cause: 'CAUSE_ACL', acl: { permissionType: 'DENY', resourceName: 'orders' } },
  });
});
