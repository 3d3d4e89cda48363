import type { ErrorName } from '@milena/model';

/** The cluster rejected this broker's registration with a non-retriable error. The message is the controller's. */
export class BrokerStartFailure extends Error {
  override readonly name = 'BrokerStartFailure';

  constructor(
    readonly code: ErrorName,
    message: string,
  ) {
    super(message);
  }
}
