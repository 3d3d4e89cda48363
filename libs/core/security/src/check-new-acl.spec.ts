import type { Acl } from '@milena/metadata';
import { checkNewAcl } from './check-new-acl';

const check = (fields: Partial<Acl>) =>
  checkNewAcl({
    resourceType: 'TOPIC',
    resourceName: 'payments',
    patternType: 'LITERAL',
    principal: 'User:alice',
    host: '*',
    operation: 'READ',
    permissionType: 'DENY',
    ...fields,
  });

it.each<Partial<Acl>>([
  {},
  { resourceName: '*', principal: 'User:*', operation: 'ALL' },
  { resourceName: 'pay.eu_1-', patternType: 'PREFIXED' },
  { principal: 'User:CN=alice,O=Example Inc' },
  { principal: 'User:system:serviceaccount:shop:app' },
  { host: '10.0.0.0/8' },
  { host: '::1' },
  { resourceType: 'GROUP', resourceName: 'team a/billing' },
  { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', operation: 'DELETE' },
])('accepts %j without a warning', (fields) => {
  expect(check(fields)).toEqual({ ok: true, value: [] });
});

it.each<[Partial<Acl>, string]>([
  [{ resourceName: 'pay*' }, 'use the pattern type PREFIXED'],
  [{ resourceName: 'pay*', resourceType: 'GROUP' }, 'not a wildcard'],
  [{ resourceName: 'pay*', patternType: 'PREFIXED' }, 'a name without *'],
  [{ resourceName: '*', patternType: 'PREFIXED' }, 'only as a LITERAL name'],
  [{ resourceName: '*.eu' }, 'matches no topic'],
  [{ resourceName: 'topics/orders' }, 'matches no topic'],
  [{ resourceName: 'orders,payments' }, 'matches no topic'],
  [{ principal: 'user:alice' }, 'must begin with User:'],
  [{ principal: 'Group:ops' }, 'must begin with User:'],
  [{ principal: 'User:User:alice' }, 'use alice'],
  [{ principal: 'User:Group:ops' }, 'no groups of users'],
  [{ principal: 'User:' }, 'must have a user name'],
  [{ principal: 'User: alice' }, 'white space'],
  [{ principal: 'User:app-*' }, 'not matched as patterns'],
  [{ resourceType: 'GROUP', operation: 'WRITE' }, 'WRITE does not apply to the resource type GROUP; use READ'],
  [{ resourceType: 'CLUSTER', resourceName: 'kafka-cluster' }, 'READ does not apply'],
  [{ host: 'app.example.com' }, 'must be an IP address'],
  [{ host: '10.0.*' }, 'must be an IP address'],
])('rejects %j', (fields, message) => {
  expect(check(fields)).toMatchObject({ error: { message: expect.stringContaining(message) as string } });
});

it.each<[Partial<Acl>, string]>([
  [{ resourceType: 'GROUP', resourceName: 'pay*eu' }, 'not a wildcard'],
  [{ resourceType: 'GROUP', resourceName: 'billing ' }, 'white space'],
  [{ resourceType: 'USER', operation: 'CREATE_TOKENS' }, 'no effect'],
  [{ resourceType: 'TRANSACTIONAL_ID', operation: 'TWO_PHASE_COMMIT' }, 'no effect'],
])('warns of %j', (fields, warning) => {
  expect(check(fields)).toEqual({ ok: true, value: [expect.stringContaining(warning)] });
});
