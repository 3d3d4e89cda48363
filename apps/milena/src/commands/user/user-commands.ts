import { CommandFailure, printRows } from '@milena/cli-runtime';
import { throwOnError, withCluster, type ClusterClient, type ClusterOptions } from '@milena/cli-runtime/kafka';
import { alterUserScramCredentials, describeUserScramCredentials, type RequestInputOf } from '@milena/kafka-protocol';
import { SCRAM_MECHANISMS, scramMechanismOnWire, type ScramMechanism } from '@milena/metadata';
import { passwordChange, userNameProblem } from '@milena/security';
import { readPassword } from '../read-text';
import { newPassword, salted } from '../security/credentials';

/** Sends one credential change. A request may name a user only once, so each mechanism needs its own request. */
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

function parseMechanisms(list: string): readonly ScramMechanism[] {
  const names = new Set(list.split(',').map((name) => name.trim()));
  const mechanisms = SCRAM_MECHANISMS.filter((mechanism) => names.has(mechanism));
  if (mechanisms.length === names.size) return mechanisms;
  throw new CommandFailure(
    2,
    `--mechanism ${list}: must be ${SCRAM_MECHANISMS.join(' or ')}, or both separated by a comma`,
  );
}

/**
 * `milena user set`. Replaces or deletes every credential of the user, so that no old password stays valid. The
 * password is not a command-line argument, because other local users could read it.
 */
export async function setUser(
  name: string,
  options: ClusterOptions & { readonly passwordStdin?: true; readonly mechanism?: string },
): Promise<void> {
  const named = options.mechanism === undefined ? [] : parseMechanisms(options.mechanism);
  const password = options.passwordStdin ? await readPassword('-') : newPassword();
  if (password === '') throw new CommandFailure(2, 'there is no password on standard input');
  const { toWire, fromWire } = scramMechanismOnWire;
  await withCluster(options, async (cluster) => {
    const found = (await allUsers(cluster)).find(({ user }) => user === name);
    // The password of an existing user must remain changeable, whatever its name.
    const problem = found === undefined ? userNameProblem(name) : undefined;
    if (problem !== undefined) throw new CommandFailure(2, `user '${name}': ${problem}`);
    const current = found?.credentialInfos.map(({ mechanism }) => fromWire(mechanism)) ?? [];
    const { upserted, deleted } = passwordChange({ named, current });
    for (const mechanism of upserted)
      await alter(cluster, { upsertions: [{ name, mechanism: toWire(mechanism), ...salted(mechanism, password) }] });
    for (const mechanism of deleted) await alter(cluster, { deletions: [{ name, mechanism: toWire(mechanism) }] });
    if (options.mechanism === undefined && upserted.length > 1)
      process.stderr.write(`user ${name} has two credentials, and both were changed; --mechanism keeps only one\n`);
  });
  if (!options.passwordStdin) process.stdout.write(`${password}\n`);
}

/** `milena user list`. */
export async function listUsers(options: ClusterOptions): Promise<void> {
  const rows = (await withCluster(options, allUsers)).map(({ user, credentialInfos }) => ({
    user,
    mechanisms: credentialInfos.map(({ mechanism }) => scramMechanismOnWire.fromWire(mechanism)),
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
    if (found === undefined)
      throw new CommandFailure(3, `there is no user ${name}; run milena user list to see the users`);
    for (const { mechanism } of found.credentialInfos) await alter(cluster, { deletions: [{ name, mechanism }] });
  });
}
