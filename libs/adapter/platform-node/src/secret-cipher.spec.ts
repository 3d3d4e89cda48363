import { createSecretCipher } from './secret-cipher';

describe('the cipher of a secret', () => {
  const plaintext = Buffer.from('the verifier of alice');
  const writer = createSecretCipher('correct horse');
  const reader = createSecretCipher('correct horse');

  it('opens in another process what it has sealed, and never seals a text to the same bytes', async () => {
    const sealed = await writer.seal(plaintext, 'key');
    expect(sealed.includes('alice')).toBe(false);
    expect(await writer.seal(plaintext, 'key')).not.toEqual(sealed);
    expect(await reader.open(sealed, 'key')).toEqual(plaintext);
  });

  it('rejects another secret, another context, and changed or missing bytes', async () => {
    const sealed = await writer.seal(plaintext, 'key');
    const changed = Buffer.from(sealed).fill(0, 30, 40);
    expect(await createSecretCipher('wrong horse').open(sealed, 'key')).toBeUndefined();
    expect(await reader.open(sealed, 'other key')).toBeUndefined();
    for (const bytes of [changed, sealed.subarray(0, -1), sealed.subarray(0, 20)])
      expect(await reader.open(bytes, 'key')).toBeUndefined();
  });
});
