import { createRequire } from 'node:module';
import { openObjectStore } from '../open-object-store';

const modules = createRequire(__filename);
const isSdkLoaded = (): boolean => modules.resolve('@aws-sdk/client-s3') in modules.cache;

it('loads the AWS SDK when an S3 store is opened, and not for a directory', () => {
  // An earlier spec file of this worker may have loaded it.
  delete modules.cache[modules.resolve('@aws-sdk/client-s3')];
  const options = {
    timeoutMs: 1_000,
    s3: { endpoint: undefined, region: undefined, isPathStyle: undefined, ca: undefined },
  };
  openObjectStore({ ...options, url: 'file:///store' });
  expect(isSdkLoaded()).toBe(false);
  openObjectStore({ ...options, url: 's3://bucket' });
  expect(isSdkLoaded()).toBe(true);
});
