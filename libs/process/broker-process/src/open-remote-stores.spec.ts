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

  it.each([
    [{ 'remote.log.backup.encryption.key': '' }, 'remote.log.backup.encryption.key must not be empty'],
    [{ 'remote.log.backup.encryption.old.key': 'old' }, 'old.key needs remote.log.backup.encryption.key'],
  ])('rejects the keys %j', (keys, message) => {
    expect(() => open('s3://bucket/a', 's3://bucket/b', true, keys)).toThrow(
      expect.objectContaining({ message: expect.stringContaining(message), exitCode: 2 }),
    );
  });

  it('opens with the old key of the backup what was sealed before the key was changed', async () => {
    const withKeys = (keys: Record<string, string>) => open('s3://bucket/a', 's3://bucket/b', true, keys);
    const before = withKeys({ 'remote.log.backup.encryption.key': 'old' });
    const after = withKeys({
      'remote.log.backup.encryption.key': 'new',
      'remote.log.backup.encryption.old.key': 'old',
    });
    const sealed = await before.backupCipher!.seal(Buffer.from('text'), 'name');
    expect(await after.backupCipher!.open(sealed, 'name')).toBeUndefined();
    expect(await after.oldBackupCipher!.open(sealed, 'name')).toEqual(Buffer.from('text'));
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
