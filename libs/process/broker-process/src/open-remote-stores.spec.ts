import { resolveServerConfig } from '@milena/config-schema';
import { openRemoteStores } from './open-remote-stores';

function open(storageUrl: string | undefined, restoreUrl: string, isEnabled = true, more: Record<string, string> = {}) {
  const texts = {
    'process.roles': 'broker',
    'node.id': '1',
    'controller.listener.names': 'CONTROLLER',
    'remote.log.storage.system.enable': `${isEnabled}`,
    ...(storageUrl !== undefined && { 'remote.log.storage.url': storageUrl }),
    'remote.log.restore.url': restoreUrl,
    ...more,
  };
  const origin = { source: 'file', place: 'test' } as const;
  const resolved = resolveServerConfig(Object.entries(texts).map(([key, text]) => ({ key, text, origin })));
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  return openRemoteStores({ server: resolved.config });
}

describe('openRemoteStores', () => {
  it('opens no store while tiered storage is disabled', () => {
    expect(open('s3://bucket/a', 's3://bucket/b', false)).toEqual({});
  });

  it.each(['/missing/ca.pem', __filename])('rejects a CA file without a certificate', (path) => {
    expect(() => open('s3://bucket/a', 's3://bucket/b', true, { 'remote.log.storage.s3.ca.location': path })).toThrow(
      `cannot read a PEM certificate from remote.log.storage.s3.ca.location=${path}`,
    );
  });

  it('opens the store of each URL', () => {
    const { remoteStore, restoreStore } = open('s3://bucket/a', 's3://bucket/ab');
    expect([remoteStore?.url, restoreStore?.url]).toEqual(['s3://bucket/a', 's3://bucket/ab']);
  });

  it.each([
    ['s3://bucket/a', 's3://bucket/a/'],
    ['file:///data/a', 'file:///data/b/..//a/'],
  ])('recognizes that %s and %s are one store', (storageUrl, restoreUrl) => {
    const { remoteStore, restoreStore } = open(storageUrl, restoreUrl);
    expect(remoteStore?.url).toBe(storageUrl);
    expect(restoreStore).toBe(remoteStore);
  });

  it.each([
    ['s3://bucket/a/../b', 's3://bucket/c', 'cannot use remote.log.storage.url=s3://bucket/a/../b: the bucket and'],
    ['file:///a', 'file:///b/..', 'cannot use remote.log.restore.url=file:///b/..: the directory must not be the root'],
    [undefined, 's3://bucket/a', 'remote.log.storage.system.enable=true needs remote.log.storage.url'],
    ['s3://bucket/a', 'file:///a', 'must both be in S3 or both be directories'],
    ['s3://bucket/a', 's3://bucket', 'neither may contain the other'],
  ])('rejects %s with a restore from %s', (storageUrl, restoreUrl, message) => {
    expect(() => open(storageUrl, restoreUrl)).toThrow(
      expect.objectContaining({ message: expect.stringContaining(message), exitCode: 2 }),
    );
  });
});
