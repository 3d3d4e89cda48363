/** Where the objects of a store are in S3. */
export interface S3Location {
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
}

/** Splits the `ObjectStore.url` of an S3 store. */
export function parseS3Url(url: string): S3Location {
  const [bucket = '', ...names] = url.slice('s3://'.length).split('/');
  return { bucket, prefix: names.map((name) => `${name}/`).join('') };
}
