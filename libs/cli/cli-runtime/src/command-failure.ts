/**
 * Exit codes of the CLI: 1 rejected or failed, 2 invalid usage or configuration, 3 not found, 124 timed out (as in
 * timeout(1)), 130 and 143 interrupted by SIGINT and SIGTERM (as in a shell).
 */
export type FailureExitCode = 1 | 2 | 3 | 124 | 130 | 143;

/**
 * An error that ends a command. The message is printed to stderr and should say what to do next; `exitCode` is the
 * process exit code.
 */
export class CommandFailure extends Error {
  override readonly name = 'CommandFailure';

  constructor(
    readonly exitCode: FailureExitCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** The failure of a connection whose SASL credentials or mechanism the broker rejects. */
export class AuthenticationFailure extends CommandFailure {
  constructor(message: string) {
    super(1, message);
  }
}

/** The resource types on which a broker can deny a command. */
export type DeniedResourceType = 'TOPIC' | 'GROUP' | 'CLUSTER';

/** The failure of a Kafka request that the ACLs do not allow. */
export class DenialFailure extends CommandFailure {
  constructor(
    readonly resourceType: DeniedResourceType,
    message: string,
  ) {
    super(1, message);
  }
}
