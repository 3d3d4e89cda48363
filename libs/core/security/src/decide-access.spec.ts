import type { Acl } from '@milena/metadata';
import fc from 'fast-check';
import { AclIndex } from './acl-index';
import { decideAccess, writesSomeTopic, type Action, type Caller } from './decide-access';

declare const FUZZ_RUNS: number;

const OPERATIONS = [
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
] as const;
const NAMES = ['a', 'ab', 'abc', 'b', '*'];

/** Every combination of the fields' values. */
function product<Made>(fields: { readonly [Field in keyof Made]: readonly Made[Field][] }): Made[] {
  const spread = (made: object[], [name, values]: [string, readonly unknown[]]) =>
    made.flatMap((each) => values.map((value) => ({ ...each, [name]: value })));
  return Object.entries<readonly unknown[]>(fields).reduce(spread, [{}]) as Made[];
}

const ACLS = product<Acl>({
  resourceType: ['TOPIC', 'GROUP'],
  resourceName: NAMES,
  patternType: ['LITERAL', 'PREFIXED'],
  principal: ['User:alice', 'User:bob', 'User:*'],
  host: ['*', '10.0.0.1'],
  operation: [...OPERATIONS, 'ALL'],
  permissionType: ['ALLOW', 'DENY'],
});
const REQUESTS = product<Action & Caller>({
  resourceType: ['TOPIC', 'GROUP'],
  resourceName: NAMES,
  operation: OPERATIONS,
  principal: ['User:alice', 'User:bob', 'User:root'],
  host: ['10.0.0.1', '10.0.0.2'],
});
const oneOf = <Item>(items: readonly Item[]) => fc.nat(items.length - 1).map((at) => items[at]!);
const someAcls = fc.array(oneOf(ACLS), { maxLength: 40, size: 'max' });
const rulesOf = (acls: readonly Acl[], allowsWithoutAcl = false) => ({
  acls: new AclIndex(acls),
  superUsers: ['User:root'],
  allowsWithoutAcl,
  isSchemasTopic: () => false,
});

/** A reference implementation of the authorization rules in Kafka's documentation. */
function model(acls: readonly Acl[], allowsWithoutAcl: boolean, requested: Action & Caller): boolean {
  if (requested.principal === 'User:root') return true;
  const about = acls.filter(({ resourceType, resourceName, patternType }) => {
    if (resourceType !== requested.resourceType) return false;
    return patternType === 'LITERAL'
      ? ['*', requested.resourceName].includes(resourceName)
      : requested.resourceName.startsWith(resourceName);
  });
  if (about.length === 0) return allowsWithoutAcl;
  const own = about.filter(
    (acl) => ['User:*', requested.principal].includes(acl.principal) && ['*', requested.host].includes(acl.host),
  );
  const has = (permission: string, ...operations: string[]) =>
    own.some((acl) => acl.permissionType === permission && operations.includes(acl.operation));
  if (has('DENY', 'ALL', requested.operation)) return false;
  if (requested.operation === 'DESCRIBE' && has('ALLOW', 'READ', 'WRITE', 'DELETE', 'ALTER')) return true;
  if (requested.operation === 'DESCRIBE_CONFIGS' && has('ALLOW', 'ALTER_CONFIGS')) return true;
  return has('ALLOW', 'ALL', requested.operation);
}

describe('decideAccess', () => {
  it('agrees with a naive reference implementation on random sets of ACLs', () => {
    const agrees = fc.property(
      someAcls,
      fc.boolean(),
      oneOf(REQUESTS),
      (acls, isOpen, requested) =>
        decideAccess(rulesOf(acls, isOpen), requested, requested).isAllowed === model(acls, isOpen, requested),
    );
    fc.assert(agrees, { numRuns: 20 * FUZZ_RUNS, unbiased: true });
  });

  it('matches an IPv6 address in any notation, and returns the deciding ACL', () => {
    const acl = { ...ACLS[0]!, host: '0:0:0:0:0:0:0:1' };
    expect(decideAccess(rulesOf([acl]), { ...acl, host: '::1' }, acl)).toEqual({ isAllowed: true, by: acl });
    expect(decideAccess(rulesOf([acl]), { ...acl, host: '::2' }, acl).isAllowed).toBe(false);
  });

  // The expected results are those of CidrUtils in Kafka 4.4.
  it.each([
    ['10.0.0.0/8', '10.0.0.0', true],
    ['10.0.0.0/8', '10.255.255.255', true],
    ['10.0.0.0/8', '11.0.0.0', false],
    ['10.1.2.3/8', '10.0.0.0', true],
    ['10.1.2.2/31', '10.1.2.3', true],
    ['10.1.2.3/32', '10.0.0.0', false],
    ['0.0.0.0/0', '255.255.255.255', true],
    ['0.0.0.0/0', '::1', false],
    ['::/0', '10.1.2.3', false],
    ['2001:DB8::/32', '2001:db8:8000::1', true],
    ['2001:db8::5/33', '2001:db8:8000::1', false],
    ['fe80::/10', 'fe80::1%eth0', true],
  ])('applies an ALLOW and a DENY for %s to %s: %s', (range, host, applies) => {
    const anyHost = ACLS[0]!;
    const isAllowed = (...acls: Acl[]) => decideAccess(rulesOf(acls), { ...anyHost, host }, anyHost).isAllowed;
    expect(isAllowed({ ...anyHost, host: range })).toBe(applies);
    expect(isAllowed(anyHost, { ...anyHost, host: range, permissionType: 'DENY' })).toBe(!applies);
  });
});

describe('writesSomeTopic', () => {
  it('is true exactly if a writable topic name exists', () => {
    const names = [...NAMES, ''].flatMap((name) => [name, `${name}z`]);
    const agrees = fc.property(someAcls, oneOf(REQUESTS), (acls, caller) => {
      const writes = (resourceName: string) =>
        model(acls, false, { ...caller, operation: 'WRITE', resourceType: 'TOPIC', resourceName });
      return writesSomeTopic(rulesOf(acls), caller) === names.some(writes);
    });
    fc.assert(agrees, { numRuns: 3_000 });
  });
});
