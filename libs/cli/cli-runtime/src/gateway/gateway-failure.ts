import { Code, ConnectError } from '@connectrpc/connect';
import { isErrorName, type ErrorName } from '@milena/model';
import { ErrorInfoSchema } from '@milena/proto/google/rpc/error_details';
import { CommandFailure, type FailureExitCode } from '../command-failure';
import { withHint } from '../kafka/kafka-failure';

const EXIT_CODES: Partial<Record<Code, FailureExitCode>> = { [Code.NotFound]: 3, [Code.DeadlineExceeded]: 124 };

const SECURITY_HINT = 'pass the TLS and SASL settings with --command-config or --profile';

/** Returns the Kafka error name of a failed gateway call; undefined for other errors, such as a lost connection. */
export function kafkaErrorOf(error: unknown): ErrorName | undefined {
  const reason = error instanceof ConnectError ? error.findDetails(ErrorInfoSchema)[0]?.reason : undefined;
  return reason !== undefined && isErrorName(reason) ? reason : undefined;
}

/** Whether a call failed without a response from the gateway, and before its deadline. */
export function isConnectionFailure(error: ConnectError): boolean {
  const isKnown = [Code.DeadlineExceeded, Code.Unimplemented, Code.ResourceExhausted].includes(error.code);
  return !isKnown && kafkaErrorOf(error) === undefined;
}

/** Whether a call that failed with `error` may have taken effect, because the gateway or a node behind it did not respond. */
export function isOutcomeUnknown(error: unknown): boolean {
  const name = kafkaErrorOf(error);
  if (name === 'BROKER_NOT_AVAILABLE' || name === 'REQUEST_TIMED_OUT') return true;
  return error instanceof ConnectError && isConnectionFailure(error);
}

/** Converts the error of a call to the gateway at `address` to a CommandFailure with a message of one line. */
export function gatewayFailure(error: ConnectError, address: string): CommandFailure {
  const text = error.rawMessage.replaceAll(/\s*\n\s*/g, ' ');
  const name = kafkaErrorOf(error);
  const message = name === undefined ? `admin gateway ${address}: ${callProblem(error.code, text)}` : named(name, text);
  return new CommandFailure(EXIT_CODES[error.code] ?? 1, message, { cause: error });
}

function named(name: ErrorName, text: string): string {
  return `${name}: ${name === 'SASL_AUTHENTICATION_FAILED' ? `${text}; ${SECURITY_HINT}` : withHint(name, text)}`;
}

/** Describes an error that has no details, and therefore does not come from a handler of the gateway. */
function callProblem(code: Code, text: string): string {
  if (code === Code.DeadlineExceeded) return 'no response in time; a change may still take effect';
  if (code === Code.Unimplemented)
    return `${text}; the port is not a gateway's gRPC port, or the gateway does not have this method`;
  if (code === Code.ResourceExhausted) return text;
  return `the connection failed (${text}); check that the gateway runs, and that this is its gRPC port`;
}
