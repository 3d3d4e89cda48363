/** The SCRAM mechanisms that Kafka supports, in the order of their ids. */
export const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** A SCRAM mechanism that Kafka supports. */
export type ScramMechanism = (typeof SCRAM_MECHANISMS)[number];

/** A user's stored SCRAM credential (RFC 5802). Neither the password nor the salted password can be derived from it. */
export interface ScramCredential {
  readonly user: string;
  readonly mechanism: ScramMechanism;
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
}

/** A key for maps, unique per user and mechanism. */
export function scramCredentialKey({ user, mechanism }: Pick<ScramCredential, 'user' | 'mechanism'>): string {
  return `${mechanism}:${user}`;
}

/**
 * The key of the credential whose `serverKey` is the cluster's SCRAM secret (`MetadataImage.scramSecret`). The controller rejects
 * the empty user name in every request, and no SASL message can carry it. Every version that knows SCRAM can replay the record.
 */
export const SCRAM_SECRET_KEY = { user: '', mechanism: 'SCRAM-SHA-512' } as const;
