import {
  createAcls,
  createDelegationToken,
  deleteAcls,
  describeAcls,
  describeDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
  saslAuthenticate,
  saslHandshake,
} from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const kind = { resourceType: 2, patternType: 3, operation: 3, permissionType: 3 };
const filter = { ...kind, resourceName: null, principal: null, host: null };
const disabled = { errorCode: errorCode('SECURITY_DISABLED') };

it('returns SECURITY_DISABLED for each requested ACL', async () => {
  const broker = new FakeBroker();
  const acl = { ...kind, resourceName: 't', principal: 'User:a', host: '*' };
  expect(await broker.call(describeAcls, 3, filter)).toMatchObject({ ...disabled, resources: [] });
  expect(await broker.call(createAcls, 3, { creations: [acl, acl] })).toMatchObject({
    results: [disabled, disabled],
  });
  expect(await broker.call(deleteAcls, 1, { filters: [filter] })).toMatchObject({ filterResults: [disabled] });
});

it('rejects SASL requests', async () => {
  const illegal = { errorCode: errorCode('ILLEGAL_SASL_STATE') };
  const broker = new FakeBroker();
  expect(await broker.call(saslHandshake, 1, { mechanism: 'PLAIN' })).toEqual({ ...illegal, mechanisms: [] });
  expect(await broker.call(saslAuthenticate, 2, { authBytes: Buffer.from('x') })).toMatchObject(illegal);
});

it('rejects delegation token requests', async () => {
  const broker = new FakeBroker();
  const rejected = { errorCode: errorCode('DELEGATION_TOKEN_AUTH_DISABLED') };
  const hmac = Buffer.from('x');
  const created = await broker.call(createDelegationToken, 3, {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: 1,
  });
  expect(created).toMatchObject({
    ...rejected,
    principalType: 'User',
    principalName: 'alice',
    expiryTimestampMs: -1,
  });
  expect(await broker.call(renewDelegationToken, 2, { hmac, renewPeriodMs: 1 })).toMatchObject(rejected);
  expect(await broker.call(expireDelegationToken, 2, { hmac, expiryTimePeriodMs: 1 })).toMatchObject(rejected);
  expect(await broker.call(describeDelegationToken, 3, { owners: null })).toMatchObject({ ...rejected, tokens: [] });
});
