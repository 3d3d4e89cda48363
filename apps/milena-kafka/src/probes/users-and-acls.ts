import { randomBytes } from 'node:crypto';
import { SCRAM_SHAPE } from '@milena/authentication';
import { alterUserScramCredentials, createAcls, deleteAcls } from '@milena/kafka-protocol';
import { aclKey, numberedAcl, SCRAM_MECHANISMS, scramMechanismOnWire } from '@milena/metadata';
import { scramHashes } from '@milena/platform-node/scram-keys';
import type { Cluster } from '../cluster/cluster';
import { requireSuccess, sendDirectRequest } from './send-direct-request';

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

async function deleteOtherUsers(cluster: Cluster): Promise<void> {
  for (const { user, mechanism } of cluster.image().scramCredentials()) {
    if (cluster.security.users.has(user)) continue;
    const body = { deletions: [{ name: user, mechanism: scramMechanismOnWire.toWire(mechanism) }], upsertions: [] };
    const { results } = await sendDirectRequest(cluster.anyServer, alterUserScramCredentials, body);
    requireSuccess(`delete user ${user}`, results[0]);
  }
}

async function createMissingAcls(cluster: Cluster): Promise<void> {
  const present = new Set(Array.from(cluster.image().acls.values(), aclKey));
  const creations = (cluster.security.acls ?? []).filter((acl) => !present.has(aclKey(acl))).map(numberedAcl);
  if (creations.length === 0) return;
  const { results } = await sendDirectRequest(cluster.anyServer, createAcls, { creations });
  for (const result of results) requireSuccess('create an ACL', result);
}

async function deleteOtherAcls(cluster: Cluster): Promise<void> {
  const initial = new Set(cluster.security.acls?.map(aclKey));
  const filters = [...cluster.image().acls.values()].filter((acl) => !initial.has(aclKey(acl))).map(numberedAcl);
  if (filters.length === 0) return;
  const { filterResults } = await sendDirectRequest(cluster.anyServer, deleteAcls, { filters });
  for (const result of filterResults) requireSuccess('delete an ACL', result);
}

/**
 * Gives the cluster exactly the users and ACLs of the options, whatever its data directory had. Resolves to a function
 * that restores them. Users or ACLs are left alone if their option is absent.
 */
export async function applyUsersAndAcls(cluster: Cluster): Promise<() => Promise<void>> {
  const { hasPasswords, acls } = cluster.security;
  let credentials: object | undefined;
  async function apply(): Promise<void> {
    if (hasPasswords && cluster.image().scramCacheKey !== credentials) {
      await deleteOtherUsers(cluster);
      await upsertUsers(cluster);
    }
    if (acls !== undefined) await deleteOtherAcls(cluster);
    await createMissingAcls(cluster);
    await cluster.untilSettled();
    credentials = cluster.image().scramCacheKey;
  }
  await apply();
  return apply;
}
