import { CommandFailure, printRows } from '@milena/cli-runtime';
import { throwOnError, withCluster, type ClusterClient, type ClusterOptions } from '@milena/cli-runtime/kafka';
import { createAcls, deleteAcls, describeAcls, describeConfigs } from '@milena/kafka-protocol';
import { aclKey, ALL_ACLS, configResourceTypeOnWire, numberedAcl, readAcl, type Acl } from '@milena/metadata';
import type { Result } from '@milena/model';
import {
  AclIndex,
  checkNewAcl,
  decideAccess,
  parseAccessCheck,
  parseAclInput,
  superUsersIn,
  type AclInput,
} from '@milena/security';
import { printWarnings } from '../print-warnings';

/** The arguments of an ACL command, such as `alice READ,WRITE topic orders`. */
interface AclArguments extends Readonly<Record<'user' | 'operations' | 'type', string>> {
  readonly name: string | undefined;
}

type Options = ClusterOptions & { readonly host: string };

/** Calls `parse` for each of the operations. Throws a CommandFailure if it fails. */
function parseEach(
  { user, operations, type: resourceType, name: resourceName = '' }: AclArguments,
  { host }: Options,
  parse: (input: Omit<AclInput, 'patternType' | 'permissionType'>) => Result<Acl>,
): Acl[] {
  const principal = user.startsWith('User:') ? user : `User:${user}`;
  return operations.split(',').map((operation) => {
    const acl = parse({ resourceType, resourceName, principal, host, operation });
    if (!acl.ok) throw new CommandFailure(2, acl.error.message);
    return acl.value;
  });
}

function aclsOf(sentence: AclArguments, options: Options, permissionType = 'ALLOW'): Acl[] {
  // An empty host would mean all hosts, which a script with an unset variable does not intend.
  if (options.host === '') throw new CommandFailure(2, '--host must not be empty');
  const prefix = /^(.+)\*$/.exec(sentence.name ?? '')?.[1];
  const patternType = prefix === undefined ? 'LITERAL' : 'PREFIXED';
  return parseEach({ ...sentence, name: prefix ?? sentence.name }, options, (input) =>
    parseAclInput({ ...input, patternType, permissionType }),
  );
}

function textOf({ permissionType, principal, operation, resourceType, resourceName, patternType, host }: Acl): string {
  const resource = `${resourceType.toLowerCase()} ${resourceName}${patternType === 'PREFIXED' ? '*' : ''}`;
  const from = host === '*' ? '' : ` --host ${host}`;
  // Kafka's tools can create such an ACL, which would look like a prefix here.
  const note = patternType === 'LITERAL' && /.\*$/.test(resourceName) ? ' (a literal name, not a prefix)' : '';
  return `${permissionType.toLowerCase()} ${principal} ${operation} ${resource}${from}${note}`;
}

const print = ({ output }: ClusterOptions, heading: string, acls: readonly Acl[]) =>
  printRows(output, acls, [{ heading, cell: textOf }]);

async function allAcls({ any }: ClusterClient): Promise<Acl[]> {
  const { errorCode, errorMessage, resources } = await any.request(describeAcls, ALL_ACLS);
  throwOnError('ACLs', errorCode, errorMessage);
  const acls = resources.flatMap(({ acls: entries, ...resource }) =>
    entries.map((entry) => readAcl({ ...resource, ...entry })),
  );
  return acls.sort((left, right) => (aclKey(left) < aclKey(right) ? -1 : 1));
}

async function create(acls: readonly Acl[], options: Options): Promise<void> {
  const warnings = acls.flatMap((acl) => {
    const checked = checkNewAcl(acl);
    if (!checked.ok) throw new CommandFailure(2, checked.error.message);
    return checked.value;
  });
  const { results } = await withCluster(options, ({ any }) =>
    any.request(createAcls, { creations: acls.map(numberedAcl) }),
  );
  for (const { errorCode, errorMessage } of results) throwOnError('ACLs', errorCode, errorMessage);
  await print(options, 'ADDED', acls);
  printWarnings([...new Set(warnings)]);
}

/** `milena acl allow`. */
export const allow = (sentence: AclArguments, options: Options) => create(aclsOf(sentence, options), options);

/** `milena acl deny`. */
export const deny = (sentence: AclArguments, options: Options) => create(aclsOf(sentence, options, 'DENY'), options);

/** `milena acl list`. */
export const list = async (options: ClusterOptions) => print(options, 'ACL', await withCluster(options, allAcls));

/** Deletes the ALLOW and DENY ACLs that equal `acls` in all other fields, and returns them. */
async function deleteMatching({ any }: ClusterClient, acls: readonly Acl[]): Promise<Acl[]> {
  const filters = acls.map((acl) => ({ ...numberedAcl(acl), permissionType: ALL_ACLS.permissionType }));
  const { filterResults } = await any.request(deleteAcls, { filters });
  for (const { errorCode, errorMessage } of filterResults) throwOnError('ACLs', errorCode, errorMessage);
  return filterResults.flatMap(({ matchingAcls }) => matchingAcls.map(readAcl));
}

/** `milena acl remove`. A name that ends in `*` is a prefix, or a literal name if no ACL has that prefix. */
export async function remove(sentence: AclArguments, options: Options): Promise<void> {
  const acls = aclsOf(sentence, options);
  const literals = acls
    .filter(({ patternType }) => patternType === 'PREFIXED')
    .map((acl): Acl => ({ ...acl, patternType: 'LITERAL', resourceName: `${acl.resourceName}*` }));
  const removed = await withCluster(options, async (cluster) => {
    const matching = await deleteMatching(cluster, acls);
    return matching.length > 0 || literals.length === 0 ? matching : deleteMatching(cluster, literals);
  });
  if (removed.length === 0) throw new CommandFailure(3, 'there is no such ACL; run milena acl list to see the ACLs');
  await print(options, 'REMOVED', removed);
  const missing = acls.filter(({ operation }) => !removed.some((each) => each.operation === operation));
  printWarnings(missing.map(({ operation }) => `there is no such ACL for ${operation}`));
}

async function rulesOf(cluster: ClusterClient) {
  const brokerId = (await cluster.brokers()).find(({ isFenced }) => !isFenced)?.brokerId ?? -1;
  const configurationKeys = ['super.users', 'allow.everyone.if.no.acl.found'];
  const resourceType = configResourceTypeOnWire.toWire('BROKER');
  const resources = [{ resourceType, resourceName: `${brokerId}`, configurationKeys }];
  const [described] = (await (await cluster.broker(brokerId)).request(describeConfigs, { resources })).results;
  throwOnError(`broker ${brokerId}`, described?.errorCode ?? -1, described?.errorMessage ?? null);
  const [users, withoutAcl] = configurationKeys.map(
    (key) => described?.configs.find(({ name }) => name === key)?.value,
  );
  return {
    acls: new AclIndex(await allAcls(cluster)),
    superUsers: superUsersIn(users ?? ''),
    allowsWithoutAcl: withoutAcl === 'true',
  };
}

/**
 * `milena acl why`: evaluates authorization as a broker does, using the cluster's ACLs and the config of the first
 * unfenced broker.
 */
export async function why(sentence: AclArguments, options: Options): Promise<void> {
  const checks = parseEach(sentence, options, parseAccessCheck);
  const rules = await withCluster(options, rulesOf);
  const rows = checks.map((check) => ({ operation: check.operation, ...decideAccess(rules, check, check) }));
  await printRows(options.output, rows, [
    { heading: 'OPERATION', cell: ({ operation }) => operation },
    { heading: 'IS', cell: ({ isAllowed }) => (isAllowed ? 'allowed' : 'denied') },
    { heading: 'BY', cell: ({ by }) => (typeof by === 'string' ? by : textOf(by)) },
  ]);
}
