/** Thrown when a snapshot is corrupt, incomplete, or missing although the log needs it. Has the path and the reason. */
export class UnusableSnapshot extends Error {
  override readonly name = 'UnusableSnapshot';

  constructor(
    readonly path: string,
    readonly reason: string,
    options?: ErrorOptions,
  ) {
    super(`snapshot ${path} cannot be used: ${reason}`, options);
  }
}
