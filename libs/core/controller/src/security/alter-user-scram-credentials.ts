import type { MetadataImage, MetadataRecord, ScramCredential } from '@milena/metadata';
import { failure, NO_OFFSET, success, type Offset, type Result } from '@milena/model';
import type { Decision } from '../decision';

/** AlterUserScramCredentials request (KIP-554). It carries only the derived keys, never the salted password. */
export interface AlterUserScramCredentialsRequest {
  readonly principal: string;
  readonly deletions: readonly Pick<ScramCredential, 'user' | 'mechanism'>[];
  readonly upsertions: readonly ScramCredential[];
  readonly timeoutMs: number;
}

/** AlterUserScramCredentials response: one outcome per user. */
export interface AlterUserScramCredentialsResponse {
  readonly users: readonly { readonly user: string; readonly result: Result<null> }[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** Maximum number of credential changes per request. Keeps the atomic batch small enough to replicate. */
const MAX_CREDENTIAL_CHANGES = 10_000;
/** The minimum iteration count that RFC 7677 allows. */
const ITERATIONS_MIN = 4096;
/** The maximum iteration count that Kafka accepts. It bounds the hashing cost of an authentication. */
const ITERATIONS_MAX = 16_384;

/** Handles AlterUserScramCredentials. Users fail independently; a request may change one credential per user. */
export function alterUserScramCredentials(
  image: MetadataImage,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
): Decision<AlterUserScramCredentialsResponse> {
  const counts = new Map<string, number>();
  for (const { user } of [...deletions, ...upsertions]) counts.set(user, (counts.get(user) ?? 0) + 1);
  const isExcessive = deletions.length + upsertions.length > MAX_CREDENTIAL_CHANGES;
  const outcomes = new Map<string, Result<null>>();
  const records: MetadataRecord[] = [];
  const decideOn = (user: string, check: () => Result<null>, record: MetadataRecord) => {
    const general = validateUser({ user, isExcessive, isRepeated: (counts.get(user) ?? 0) > 1 });
    const result = general.ok ? check() : general;
    if (result.ok) records.push(record);
    outcomes.set(user, result);
  };
  for (const { user, mechanism } of deletions) {
    decideOn(user, () => existing(image, { user, mechanism }), {
      type: 'RemoveUserScramCredentialRecord',
      user,
      mechanism,
    });
  }
  for (const credential of upsertions) {
    decideOn(credential.user, () => acceptable(credential), { type: 'UserScramCredentialRecord', ...credential });
  }
  return {
    records,
    respond: (appended) => ({
      users: [...outcomes].map(([user, result]) => ({ user, result })),
      metadataOffset: appended?.lastOffset ?? NO_OFFSET,
    }),
  };
}

function validateUser({
  user,
  isExcessive,
  isRepeated,
}: {
  user: string;
  isExcessive: boolean;
  isRepeated: boolean;
}): Result<null> {
  if (isExcessive) return failure('POLICY_VIOLATION', `more than ${MAX_CREDENTIAL_CHANGES} credentials in one request`);
  if (isRepeated) return failure('DUPLICATE_RESOURCE', 'a user can appear only once in a request');
  return user === '' ? failure('UNACCEPTABLE_CREDENTIAL', 'the user name must not be empty') : success(null);
}

function existing(image: MetadataImage, wanted: Pick<ScramCredential, 'user' | 'mechanism'>): Result<null> {
  if (image.scramCredential(wanted) !== undefined) return success(null);
  return failure('RESOURCE_NOT_FOUND', `user '${wanted.user}' has no ${wanted.mechanism} credential`);
}

function acceptable({ iterations }: ScramCredential): Result<null> {
  if (ITERATIONS_MIN <= iterations && iterations <= ITERATIONS_MAX) return success(null);
  return failure(
    'UNACCEPTABLE_CREDENTIAL',
    `iterations must be between ${ITERATIONS_MIN} and ${ITERATIONS_MAX}, not ${iterations}`,
  );
}
