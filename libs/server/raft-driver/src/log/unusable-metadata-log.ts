/** Thrown when committed records are missing from the metadata log or corrupt. Has the path and the reason. */
export class UnusableMetadataLog extends Error {
  override readonly name = 'UnusableMetadataLog';

  constructor(
    readonly path: string,
    readonly reason: string,
  ) {
    super(`the metadata log at ${path} cannot be used: ${reason}`);
  }
}
