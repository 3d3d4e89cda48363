import { randomUUID } from 'node:crypto';
import { describeObjectStoreContract } from '@milena/platform/testing';
import { openObjectStore } from '../src/index';
import { FakeS3Server, useTestCredentials } from './fake-s3-server';

/** The conformance case `tiered-storage/s3-contract` sets this to a real service, with credentials and a bucket. */
const { TEST_S3_ENDPOINT, TEST_S3_BUCKET = 'bucket' } = process.env;
const server = new FakeS3Server();
let endpoint = TEST_S3_ENDPOINT;

beforeAll(async () => {
  if (endpoint !== undefined) return;
  useTestCredentials();
  endpoint = await server.start();
});
afterAll(() => server.stop());

describeObjectStoreContract('S3', () => {
  const base = `${TEST_S3_BUCKET}/${randomUUID()}`;
  const s3 = { endpoint, region: undefined, isPathStyle: undefined, ca: undefined };
  const open = (name: string) => openObjectStore({ url: `s3://${base}/${name}`, timeoutMs: 30_000, s3 });
  return {
    open,
    fill: async (name, keys) => {
      const store = open(name);
      for (const key of keys) {
        if (TEST_S3_ENDPOINT === undefined) server.objects.set(`${base}/${name}/${key}`, Buffer.alloc(1));
        else await store.put(key, Buffer.alloc(1), { signal: new AbortController().signal });
      }
    },
    settle: (promise) => promise,
  };
});
