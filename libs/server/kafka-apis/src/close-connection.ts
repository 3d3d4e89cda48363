/** Thrown by a handler to close the connection when the protocol has no suitable error response. */
export class CloseConnection extends Error {
  override readonly name = 'CloseConnection';
}
