import { randomBytes } from 'node:crypto';
import { SCRAM_SHAPE } from '@milena/authentication';
import { alterUserScramCredentials, createAcls, deleteAcls } from '@milena/kafka-protocol';
import { readTextFile, replaceFile } from '@milena/log-store';
import { aclKey, aclText, numberedAcl, SCRAM_MECHANISMS, scramMechanismOnWire, type Acl } from '@milena/metadata';
import { claimedDisk } from '@milena/platform-node/portable';
import { scramHashes } from '@milena/platform-node/scram-keys';
import type { Cluster } from '../cluster/cluster';
import { requireSuccess, sendDirectRequest } from './send-direct-request';

/** The file in a data directory that lists the users and ACLs that come from options, and not from clients. */
const LISTED_FILE = 'users-and-acls.json';

/** User names, and ACLs by their `aclKey`. */
type Listed = Readonly<Record<'users' | 'acls', readonly string[]>>;

/** Gives each of the initial users its password. */
async function upsertUsers(cluster: Cluster): Promise<void> {
  const { iterations, saltBytes } = SCRAM_SHAPE;
  // A request may change only one credential of a user.
  for (const name of SCRAM_MECHANISMS) {
    const mechanism = scramMechanismOnWire.toWire(name);
    const derived = [...cluster.security.users].map(async ([user, password]) => {
      const salt = randomBytes(saltBytes);
      const saltedPassword = await scramHashes(name).saltedLater(password, salt, iterations);
      return { name: user, mechanism, iterations, salt, saltedPassword };
    });
    const body = { deletions: [], upsertions: await Promise.all(derived) };
    const { results } = await sendDirectRequest(cluster.anyServer, alterUserScramCredentials, body);
    for (const result of results) requireSuccess(`create user ${result.user}`, result);
  }
}

async function createMissingAcls(cluster: Cluster): Promise<void> {
  const present = new Set(Array.from(cluster.image().acls.values(), aclKey));
  const creations = (cluster.security.acls ?? []).filter((acl) => !present.has(aclKey(acl))).map(numberedAcl);
  if (creations.length === 0) return;
  const { results } = await sendDirectRequest(cluster.anyServer, createAcls, { creations });
  for (const result of results) requireSuccess('create an ACL', result);
}

/** Returns the cluster's users that the option `users` lacks; none if that option gives no passwords. */
function otherUsers(cluster: Cluster): readonly string[] {
  const { hasPasswords, users } = cluster.security;
  const present = new Set(Array.from(cluster.image().scramCredentials(), ({ user }) => user));
  return hasPasswords ? [...present].filter((user) => !users.has(user)) : [];
}

/** Returns the cluster's ACLs that the option `acls` lacks; none if that option is absent. */
function otherAcls(cluster: Cluster): readonly Acl[] {
  if (cluster.security.acls === undefined) return [];
  const initial = new Set(cluster.security.acls.map(aclKey));
  return [...cluster.image().acls.values()].filter((acl) => !initial.has(aclKey(acl)));
}

async function deleteUsersAndAcls(cluster: Cluster, users: readonly string[], acls: readonly Acl[]): Promise<void> {
  for (const { user, mechanism } of cluster.image().scramCredentials()) {
    if (!users.includes(user)) continue;
    const body = { deletions: [{ name: user, mechanism: scramMechanismOnWire.toWire(mechanism) }], upsertions: [] };
    const { results } = await sendDirectRequest(cluster.anyServer, alterUserScramCredentials, body);
    requireSuccess(`delete user ${user}`, results[0]);
  }
  if (acls.length === 0) return;
  const { filterResults } = await sendDirectRequest(cluster.anyServer, deleteAcls, { filters: acls.map(numberedAcl) });
  for (const result of filterResults) requireSuccess('delete an ACL', result);
}

/** Deletes the users and ACLs that an earlier start had in its options, and that this one lacks. */
async function deleteRemovedFromOptions(cluster: Cluster): Promise<void> {
  const { dataDirectory, security, logger } = cluster;
  if (dataDirectory === undefined || (!security.hasPasswords && security.acls === undefined)) return;
  const path = `${dataDirectory}/${LISTED_FILE}`;
  const text = readTextFile(claimedDisk, path);
  const earlier = text === undefined ? { users: [], acls: [] } : (JSON.parse(text) as Listed);
  const users = otherUsers(cluster).filter((user) => earlier.users.includes(user));
  const acls = otherAcls(cluster).filter((acl) => earlier.acls.includes(aclKey(acl)));
  await deleteUsersAndAcls(cluster, users, acls);
  for (const user of users) logger.warn('deleted a user that was removed from the options', { user });
  for (const acl of acls) logger.warn('deleted an ACL that was removed from the options', { acl: aclText(acl) });
  // Written after the deletions and before the creations, so that a crash leaves nothing of the options unlisted.
  const listed: Listed = {
    users: security.hasPasswords ? [...security.users.keys()] : earlier.users,
    acls: security.acls?.map(aclKey) ?? earlier.acls,
  };
  await replaceFile(claimedDisk, path, JSON.stringify(listed));
}

/**
 * Gives the cluster the users and ACLs of the options, and retains those that clients have created in its data directory.
 * Resolves to a function that restores exactly those of the options. Users or ACLs are left alone if their option is absent.
 */
export async function applyUsersAndAcls(cluster: Cluster): Promise<() => Promise<void>> {
  let credentials: object | undefined;
  async function create(): Promise<void> {
    if (cluster.security.hasPasswords && cluster.image().scramCacheKey !== credentials) await upsertUsers(cluster);
    await createMissingAcls(cluster);
    await cluster.untilSettled();
    credentials = cluster.image().scramCacheKey;
  }
  await deleteRemovedFromOptions(cluster);
  await create();
  return async () => {
    await deleteUsersAndAcls(cluster, otherUsers(cluster), otherAcls(cluster));
    await create();
  };
}
