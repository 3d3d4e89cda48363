import { text } from 'node:stream/consumers';
import { alterUserScramCredentials, describeUserScramCredentials, type RequestInputOf } from '@milena/kafka-protocol';
import { CommandFailure } from '../../command-failure';
import { withCluster, type ClusterClient } from '../../kafka/cluster-client';
import { throwOnError } from '../../kafka/kafka-failure';
import { printRows } from '../../output/printer';
import type { ClusterOptions } from '../cluster-options';
import { newPassword, salted, SCRAM_MECHANISMS } from './credentials';

/** A request may name a user once, so there is one for each mechanism. */
async function alter(
  { any }: ClusterClient,
  change: Partial<RequestInputOf<typeof alterUserScramCredentials>>,
): Promise<void> {
  const { results } = await any.request(alterUserScramCredentials, { deletions: [], upsertions: [], ...change });
  for (const { user, errorCode, errorMessage } of results) throwOnError(`user ${user}`, errorCode, errorMessage);
}

async function allUsers({ any }: ClusterClient) {
  const { errorCode, errorMessage, results } = await any.request(describeUserScramCredentials, { users: null });
  throwOnError('users', errorCode, errorMessage);
  return results.toSorted((left, right) => (left.user < right.user ? -1 : 1));
}

/** `milena user set`. A password is no argument, which every user of the machine could read. */
export async function setUser(
  name: string,
  options: ClusterOptions & { readonly passwordStdin?: true },
): Promise<void> {
  const password = options.passwordStdin ? (await text(process.stdin)).replace(/\r?\n$/, '') : newPassword();
  if (password === '') throw new CommandFailure(2, 'there is no password on standard input');
  await withCluster(options, async (cluster) => {
    for (const [index, mechanism] of SCRAM_MECHANISMS.entries())
      await alter(cluster, { upsertions: [{ name, mechanism: index + 1, ...salted(mechanism, password) }] });
  });
  if (!options.passwordStdin) process.stdout.write(`${password}\n`);
}

/** `milena user list`. */
export async function listUsers(options: ClusterOptions): Promise<void> {
  const rows = (await withCluster(options, allUsers)).map(({ user, credentialInfos }) => ({
    user,
    mechanisms: credentialInfos.map(({ mechanism }) => SCRAM_MECHANISMS[mechanism - 1]),
  }));
  await printRows(options.output, rows, [
    { heading: 'USER', cell: ({ user }) => user },
    { heading: 'MECHANISMS', cell: ({ mechanisms }) => mechanisms.join() },
  ]);
}

/** `milena user delete`. */
export function deleteUser(name: string, options: ClusterOptions): Promise<void> {
  return withCluster(options, async (cluster) => {
    const found = (await allUsers(cluster)).find(({ user }) => user === name);
    if (found === undefined) throw new CommandFailure(3, `there is no user ${name}; milena user list shows them`);
    for (const { mechanism } of found.credentialInfos) await alter(cluster, { deletions: [{ name, mechanism }] });
  });
}
