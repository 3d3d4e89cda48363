import type { MetadataImage, ScramCredential, ScramMechanism } from '@milena/metadata';
import type { AdmitChange, Audit, SaslStep } from '@milena/security';

/** What the salted password of a user is turned into: it proves to know the password, and cannot stand for it (RFC 5802). */
export type DeriveScramKeys = (
  mechanism: ScramMechanism,
  saltedPassword: Buffer,
) => Pick<ScramCredential, 'storedKey' | 'serverKey'>;

/** How the clients of a listener log in. */
export interface SaslLogins {
  readonly mechanisms: readonly string[];
  /** Longest lifetime of a SASL session; 0 or less for no limit. */
  sessionMs(mechanism: string): number;
  /** Begins an exchange; what it gives is called with each message of the client. */
  begin(
    mechanism: string,
    from: { remoteAddress: string; image: () => MetadataImage },
  ): (message: string) => Promise<SaslStep>;
}

/** What API handlers need of the outside that no other part of a broker does. */
export interface ApiPorts {
  readonly deriveScramKeys: DeriveScramKeys;
  /** Asked once for each listener; undefined where it has no SASL. */
  readonly logins?: (listener: string) => SaslLogins | undefined;
  readonly audit?: Audit;
  readonly admitChange?: AdmitChange;
}
