import { CommandFailure } from '@milena/cli-runtime';
import { kafkaFailure, NO_BROKER_HINT } from '@milena/cli-runtime/kafka';
import { errorInfo, isErrorName, type ErrorName } from '@milena/model';

/** Maximum depth to which nested client errors are searched. */
const DEPTH_MAX = 8;

/** The client's codes for a failed connection and a request without a response. */
const CONNECTION_CODES: readonly unknown[] = ['PLT_KFK_NETWORK', 'PLT_KFK_TIMEOUT'];

/** The errors that a member of a classic group resolves by rejoining. */
const REJOIN_ERRORS: readonly ErrorName[] = ['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'];

/**
 * Converts an error of @platformatic/kafka to a CommandFailure about `subject`, using the Kafka error code if it
 * contains one.
 */
export function recordClientFailure(subject: string, thrown: unknown): CommandFailure {
  if (thrown instanceof CommandFailure) return thrown;
  const errors = flattened(thrown, DEPTH_MAX);
  const [name] = errors.flatMap(clientErrorNames);
  if (name !== undefined) return kafkaFailure(subject, name);
  const text = clientErrorText(thrown);
  if (/^Unknown topic/.test(text)) return kafkaFailure(subject, 'UNKNOWN_TOPIC_OR_PARTITION');
  const isTimeout = errors.some((error) => codeOf(error) === 'PLT_KFK_TIMEOUT') || /timed? ?out/i.test(text);
  return new CommandFailure(isTimeout ? 124 : 1, `${subject}: ${text}; ${NO_BROKER_HINT}`, { cause: thrown });
}

/** Returns the innermost message of an error of @platformatic/kafka. */
export function clientErrorText(thrown: unknown): string {
  const messages = flattened(thrown, DEPTH_MAX).map(messageOf);
  return messages.findLast((message) => message !== '') ?? String(thrown);
}

/** Whether a new client may succeed where this one failed, as after the loss of a broker or a leader change. */
export function isTransientClientError(thrown: unknown): boolean {
  const errors = flattened(thrown, DEPTH_MAX);
  const names = errors.flatMap(clientErrorNames);
  if (names.length > 0) return names.every((name) => errorInfo(name).retriable || REJOIN_ERRORS.includes(name));
  // The client reports a leader that has just been fenced as "Cannot find broker", with the code of a usage error.
  return errors.some(
    (error) => CONNECTION_CODES.includes(codeOf(error)) || /^Cannot find broker/.test(messageOf(error)),
  );
}

/** Lists an error with its aggregated errors and causes, outermost first. */
function flattened(error: unknown, depth: number): readonly unknown[] {
  if (typeof error !== 'object' || error === null || depth === 0) return [error];
  const bundled = 'errors' in error && Array.isArray(error.errors) ? (error.errors as readonly unknown[]) : [];
  const cause = 'cause' in error && error.cause !== undefined ? [error.cause] : [];
  return [error, ...[...bundled, ...cause].flatMap((each) => flattened(each, depth - 1))];
}

function clientErrorNames(error: unknown): readonly ErrorName[] {
  const name = typeof error === 'object' && error !== null && 'apiId' in error ? error.apiId : undefined;
  return typeof name === 'string' && isErrorName(name) ? [name] : [];
}

function codeOf(error: unknown): unknown {
  return typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message.replace(/\.$/, '') : '';
}
