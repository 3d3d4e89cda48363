/** Authenticated encryption with one secret. Each call takes time in proportion to its input. */
export interface Cipher {
  /** Encrypts `plaintext`. `context` is authenticated, but is not part of the result. */
  seal(plaintext: Uint8Array, context: string): Promise<Buffer>;
  /** Decrypts a result of `seal`. Resolves to undefined if it was changed, or has another secret or another context. */
  open(sealed: Uint8Array, context: string): Promise<Buffer | undefined>;
}
