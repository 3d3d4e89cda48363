import type { Cipher } from '@milena/platform';

/** A cipher for virtual time. It hides text, and rejects another secret or another context. It is not secure. */
export function fakeCipher(secret: string): Cipher {
  const inverted = (bytes: Uint8Array): Buffer => Buffer.from(Uint8Array.from(bytes, (byte) => ~byte));
  const tag = (context: string): Buffer => Buffer.from(`${secret} ${context} `);
  return {
    seal: (plaintext, context) => Promise.resolve(inverted(Buffer.concat([tag(context), plaintext]))),
    open(sealed, context) {
      const bytes = inverted(sealed);
      const { length } = tag(context);
      return Promise.resolve(bytes.subarray(0, length).equals(tag(context)) ? bytes.subarray(length) : undefined);
    },
  };
}
