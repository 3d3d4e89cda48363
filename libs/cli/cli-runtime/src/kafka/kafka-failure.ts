import { errorInfo, errorName, type ErrorName, type Result } from '@milena/model';
import { AuthenticationFailure, CommandFailure, DenialFailure, type FailureExitCode } from '../command-failure';

/** The next step to suggest when a connection fails, by the text of the failure. */
const CONNECTION_HINTS: readonly (readonly [RegExp, string])[] = [
  [/^cannot connect/, 'check --bootstrap-server or the profile, or start a local cluster with milena dev'],
  [/closed the connection/, 'if it requires TLS or SASL, use --command-config or --profile'],
];

const NOT_FOUND: readonly ErrorName[] = [
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'GROUP_ID_NOT_FOUND',
  'RESOURCE_NOT_FOUND',
  'VOTER_NOT_FOUND',
];

const AUTHENTICATION_ERRORS: readonly ErrorName[] = [
  'SASL_AUTHENTICATION_FAILED',
  'UNSUPPORTED_SASL_MECHANISM',
  'ILLEGAL_SASL_STATE',
];

const QUORUM_HINT = 'check with milena quorum describe that a majority of controllers is running';

/** The next step to suggest for an error, if its message matches the pattern. The first row that applies is used. */
const HINTS: readonly (readonly [name: ErrorName, hint: string, message?: RegExp])[] = [
  ['UNKNOWN_TOPIC_OR_PARTITION', 'list topics with milena topic list, or create it with milena topic create'],
  ['GROUP_ID_NOT_FOUND', 'list groups with milena group list'],
  ['NON_EMPTY_GROUP', 'stop its members first; milena group describe lists them'],
  // During and after a migration from ZooKeeper, a healthy quorum may reject changes too.
  ['NOT_CONTROLLER', 'milena migrate status shows the next step', /migration|ZooKeeper/],
  ['NOT_CONTROLLER', QUORUM_HINT],
  ['REQUEST_TIMED_OUT', QUORUM_HINT, /controller|^The request timed out\.$/],
];

/**
 * Throws unless `code` is 0, with a message like `group shop: GROUP_ID_NOT_FOUND: <broker's or default message>;
 * <hint>`.
 */
export function throwOnError(subject: string, code: number, message?: string | null): void {
  if (code !== 0) throw kafkaFailure(subject, errorName(code), message);
}

/** Returns the value of a result of the Kafka client. Throws its failure as a CommandFailure about `subject`. */
export function valueOrThrow<Value>(subject: string, result: Result<Value>): Value {
  if (result.ok) return result.value;
  const { code, message, about = {} } = result.error;
  if (about['user'] !== undefined) throw kafkaFailure(`user ${about['user']}`, code, message);
  if (about['broker'] === undefined) throw kafkaFailure(subject, code, message);
  const hint = CONNECTION_HINTS.find(([pattern]) => pattern.test(message))?.[1];
  throw new CommandFailure(exitCodeOf(code), hint === undefined ? message : `${message}; ${hint}`);
}

/** Converts a Kafka error to a CommandFailure. `subject` names the resource of the request. */
export function kafkaFailure(subject: string, name: ErrorName, message?: string | null): CommandFailure {
  const text = `${subject}: ${name}: ${withHint(name, message || errorInfo(name).text)}`;
  if (AUTHENTICATION_ERRORS.includes(name)) return new AuthenticationFailure(text);
  const denied = (['TOPIC', 'GROUP', 'CLUSTER'] as const).find((type) => name === `${type}_AUTHORIZATION_FAILED`);
  return denied === undefined ? new CommandFailure(exitCodeOf(name), text) : new DenialFailure(denied, text);
}

/** Appends the next step for the error `name` to its message, if there is one. */
export function withHint(name: ErrorName, text: string): string {
  const hint = HINTS.find(([error, , message]) => error === name && (message?.test(text) ?? true))?.[1];
  return hint === undefined ? text : `${text.replace(/\.$/, '')}; ${hint}`;
}

function exitCodeOf(name: ErrorName): FailureExitCode {
  if (NOT_FOUND.includes(name)) return 3;
  return name === 'REQUEST_TIMED_OUT' ? 124 : 1;
}
