import { changeMetadata } from '@milena/broker-lifecycle';
import { alterUserScramCredentialsRpc } from '@milena/cluster-protocol';
import { alterUserScramCredentials, type RequestOf } from '@milena/kafka-protocol';
import { SCRAM_MECHANISMS, scramMechanismOnWire, type ScramMechanism } from '@milena/metadata';
import { failure, type Result } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';
import { mapInSlices } from '../map-in-slices';

type Request = RequestOf<typeof alterUserScramCredentials>;

/** The request has no timeout field, so use Kafka's default request timeout. */
const TIMEOUT_MS = 30_000;

/**
 * AlterUserScramCredentials: forwarded to the active controller. A salted password is enough to authenticate, so only
 * the keys derived from it leave this node.
 */
export const alterUserScramCredentialsApi: NodeApiHandler<typeof alterUserScramCredentials> = {
  api: alterUserScramCredentials,
  async handle(request, context) {
    const rejected = invalidUsers(request);
    const { principal } = context.connection;
    const { deriveScramKeys } = context.ports;
    const deletions = request.deletions.flatMap(({ name: user, mechanism: number }) => {
      const mechanism = scramMechanism(number);
      return mechanism === undefined || rejected.has(user) ? [] : [{ user, mechanism }];
    });
    const derived = await mapInSlices(
      context,
      request.upsertions,
      ({ name: user, mechanism: number, saltedPassword, ...rest }) => {
        const mechanism = scramMechanism(number);
        if (mechanism === undefined || rejected.has(user)) return [];
        return [{ user, mechanism, ...rest, ...deriveScramKeys(mechanism, saltedPassword) }];
      },
    );
    const upsertions = derived.flat();
    const change = { principal, deletions, upsertions, timeoutMs: TIMEOUT_MS };
    const outcomes = new Map(rejected);
    const requested = [...deletions, ...upsertions];
    if (requested.length > 0) {
      const response = await changeMetadata(context, alterUserScramCredentialsRpc, change);
      if (response.ok) for (const { user, result } of response.value.users) outcomes.set(user, result);
      else for (const { user } of requested) outcomes.set(user, response);
    }
    return { throttleTimeMs: 0, results: [...outcomes].map(([user, result]) => ({ user, ...errorFields(result) })) };
  },
};

/** The errors of users whose request has an empty password or an unknown mechanism. */
function invalidUsers({ deletions, upsertions }: Request): ReadonlyMap<string, Result<null>> {
  const rejected = new Map<string, Result<null>>();
  for (const { name, saltedPassword } of upsertions) {
    if (saltedPassword.length === 0)
      rejected.set(name, failure('UNACCEPTABLE_CREDENTIAL', 'the salted password must not be empty'));
  }
  for (const { name, mechanism } of [...deletions, ...upsertions]) {
    if (scramMechanism(mechanism) !== undefined) continue;
    const error = failure('UNSUPPORTED_SASL_MECHANISM', `unknown SCRAM mechanism ${mechanism}`);
    rejected.set(name, name === '' ? failure('UNACCEPTABLE_CREDENTIAL', 'the user name must not be empty') : error);
  }
  return rejected;
}

/** The SCRAM mechanism with the given Kafka id; undefined if there is none. */
function scramMechanism(number: number): ScramMechanism | undefined {
  return SCRAM_MECHANISMS.find((mechanism) => scramMechanismOnWire.toWire(mechanism) === number);
}
