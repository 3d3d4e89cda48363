import { MalformedInput } from '@milena/bytes';
import { failure, success, type Result } from '@milena/model';
import { ACL_WORDS, CLUSTER_RESOURCE, type Acl } from './acl';

type Worded = keyof typeof ACL_WORDS;

/** An ACL as it travels: Kafka's protocol and our records have numbers for its words. */
export type NumberedAcl = Omit<Acl, Worded> & Readonly<Record<Worded, number>>;

/** Of its three texts together. */
const CHARACTERS_MAX = 2_000;

/** With numbers for its words. */
export function numberedAcl({ resourceName, principal, host, ...words }: Acl): NumberedAcl {
  return {
    ...{ resourceName, principal, host },
    resourceType: ACL_WORDS.resourceType[words.resourceType],
    patternType: ACL_WORDS.patternType[words.patternType],
    operation: ACL_WORDS.operation[words.operation],
    permissionType: ACL_WORDS.permissionType[words.permissionType],
  };
}

/** The ACL that is meant by numbers, or by words in any case; INVALID_REQUEST says what is wrong with it. */
export function parseAcl(given: Omit<Acl, Worded> & Readonly<Record<Worded, number | string>>): Result<Acl> {
  const { resourceName, principal, host } = given;
  const acl: Record<string, string> = { resourceName, principal, host };
  for (const [field, words] of Object.entries(ACL_WORDS)) {
    const value = given[field as Worded];
    const said = typeof value === 'string' ? value.toUpperCase().replaceAll('-', '_') : value;
    const [word] = Object.entries<number>(words).find((entry) => entry.includes(said)) ?? [];
    if (word === undefined) return failure('INVALID_REQUEST', `${field} is one of ${Object.keys(words).join(', ')}`);
    acl[field] = word;
  }
  const problem = problemOf(acl as Acl);
  return problem === undefined ? success(acl as Acl) : failure('INVALID_REQUEST', problem);
}

/** Of a record or a peer; throws MalformedInput. */
export function readAcl(numbered: NumberedAcl): Acl {
  const acl = parseAcl(numbered);
  if (!acl.ok) throw new MalformedInput(acl.error.message);
  return acl.value;
}

function problemOf({ resourceType, resourceName, principal, host }: Acl): string | undefined {
  if (resourceName === '') return 'a resource has a name';
  if (resourceType === 'CLUSTER' && resourceName !== CLUSTER_RESOURCE)
    return `the cluster is called ${CLUSTER_RESOURCE}`;
  if (!principal.includes(':')) return 'a principal has its type before it, as in User:alice';
  // Kept as a text that matches nobody, a rule that denies would deceive.
  if (host.includes('/')) return 'a host is one address or *, not a range';
  const isLong = resourceName.length + principal.length + host.length > CHARACTERS_MAX;
  return isLong ? `an ACL has at most ${CHARACTERS_MAX} characters` : undefined;
}
