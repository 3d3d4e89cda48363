import { endpointText, type Endpoint } from '@milena/model';

const REASONS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is already in use',
  EADDRNOTAVAIL: 'the address does not belong to this machine',
  EACCES: 'permission denied for this port',
  ENOTFOUND: 'the host name cannot be resolved',
};

/** A listener could not be opened; the message names host and port. */
export class ListenFailure extends Error {
  override readonly name = 'ListenFailure';
  /** The system error code, e.g. EADDRINUSE. */
  readonly code: string;

  constructor(
    listenerName: string,
    readonly endpoint: Endpoint,
    cause: NodeJS.ErrnoException,
  ) {
    const code = cause.code ?? 'UNKNOWN';
    super(`listener ${listenerName} cannot listen on ${endpointText(endpoint)}: ${REASONS[code] ?? cause.message}`, {
      cause,
    });
    this.code = code;
  }
}
