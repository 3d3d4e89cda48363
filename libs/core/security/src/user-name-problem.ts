/**
 * Describes why no client is likely to authenticate as `user`, a name without `User:`; undefined if the name is
 * plausible. The text continues a sentence that begins with the name of the field. Kafka accepts all of these names.
 */
export function userNameProblem(user: string): string | undefined {
  if (user === '') return 'must have a user name';
  if (user !== user.trim()) return 'must not begin or end with white space';
  if (/^user:/i.test(user)) return `must not have the prefix User: in the user name; use ${user.slice('User:'.length)}`;
  if (/^group:/i.test(user)) return 'must be a user, because Milena has no groups of users';
  if (user.endsWith('*')) return 'must be the name of one user, because user names are not matched as patterns';
  return undefined;
}
