import { parseAccessCheck, parseAclInput } from './acl-input';

const input = { principal: 'User:alice', operation: 'alter', resourceType: 'cluster', resourceName: '', host: '' };

it('gives an ACL the defaults of kafka-acls', () => {
  const acl = { ...input, patternType: '', permissionType: '' };
  expect(parseAclInput(acl)).toMatchObject({
    value: { resourceName: 'kafka-cluster', patternType: 'LITERAL', host: '*', permissionType: 'ALLOW' },
  });
  expect(parseAclInput({ ...acl, resourceType: 'topic' }).ok).toBe(false);
});

describe('an access check', () => {
  it('is for a local client by default', () => {
    expect(parseAccessCheck(input)).toMatchObject({ value: { host: '127.0.0.1', operation: 'ALTER' } });
  });

  it.each([
    ['host', '10.0.0.0/8'],
    ['host', '*'],
    ['host', 'client.example.com'],
    ['operation', 'all'],
  ])('rejects the %s %s, which no request has', (field, value) => {
    expect(parseAccessCheck({ ...input, [field]: value })).toMatchObject({ error: { violations: [{ field }] } });
  });
});
