import type { MirrorConnection } from '@milena/metadata';

/** Precedes the base64 of a secret that a broker has encrypted (decision 103). */
export const ENCRYPTED_SECRET_PREFIX = 'milena-encrypted:';

/** Returns the password and the private key of a connection, in this order. One that it lacks is empty. */
export function linkSecrets({ sasl, tls }: MirrorConnection): readonly string[] {
  return [sasl?.password ?? '', tls?.privateKeyPem ?? ''];
}

/** Replaces the secrets of a connection, which are in the order of `linkSecrets`. An empty list removes them. */
export function withLinkSecrets(
  { bootstrapServers, sasl, tls }: MirrorConnection,
  [password = '', privateKeyPem = '']: readonly string[],
): MirrorConnection {
  return { bootstrapServers, tls: tls && { ...tls, privateKeyPem }, sasl: sasl && { ...sasl, password } };
}
