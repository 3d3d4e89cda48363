import { describeUserScramCredentials } from '@milena/kafka-protocol';
import { SCRAM_MECHANISMS, scramMechanismOnWire, type MetadataImage } from '@milena/metadata';
import { failure, success } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

/**
 * DescribeUserScramCredentials: returns mechanisms and iteration counts from this node's metadata image, never keys.
 */
export const describeUserScramCredentialsApi: NodeApiHandler<typeof describeUserScramCredentials> = {
  api: describeUserScramCredentials,
  handle({ users }, { broker }) {
    const image = broker.image();
    const counts = new Map<string, number>();
    for (const { name } of users ?? []) counts.set(name, (counts.get(name) ?? 0) + 1);
    if (counts.size === 0) for (const { user } of image.scramCredentials()) counts.set(user, 1);
    const results = [...counts].map(([user, count]) =>
      count > 1
        ? errorResult(user, failure('DUPLICATE_RESOURCE', 'the user appears more than once in the request'))
        : describedUser(image, user),
    );
    return { throttleTimeMs: 0, errorCode: 0, results };
  },
};

function describedUser(image: MetadataImage, user: string) {
  const credentialInfos = SCRAM_MECHANISMS.flatMap((mechanism) => {
    const credential = image.scramCredential({ user, mechanism });
    const number = scramMechanismOnWire.toWire(mechanism);
    return credential === undefined ? [] : [{ mechanism: number, iterations: credential.iterations }];
  });
  if (credentialInfos.length === 0)
    return errorResult(user, failure('RESOURCE_NOT_FOUND', `user '${user}' has no SCRAM credentials`));
  return { user, ...errorFields(success(null)), credentialInfos };
}

function errorResult(user: string, error: ReturnType<typeof failure>) {
  return { user, ...errorFields(error), credentialInfos: [] };
}
