import type { MetadataImage, ScramCredential, ScramMechanism } from '@milena/metadata';
import type { LogLevel } from '@milena/model';
import type { AdmitChange, Audit, SaslStep } from '@milena/security';

/**
 * Derives the SCRAM StoredKey and ServerKey from a salted password. The keys verify a password but cannot replace it
 * (RFC 5802).
 */
export type DeriveScramKeys = (
  mechanism: ScramMechanism,
  saltedPassword: Buffer,
) => Pick<ScramCredential, 'storedKey' | 'serverKey'>;

/** Authenticates the clients of one SASL listener. */
export interface ListenerAuthenticator {
  readonly mechanisms: readonly string[];
  /** Longest lifetime of a SASL session; 0 or less for no limit. */
  sessionMs(mechanism: string): number;
  /** Starts a SASL exchange. Call the returned function with each message from the client. */
  begin(
    mechanism: string,
    from: { remoteAddress: string; image: () => MetadataImage },
  ): (message: string) => Promise<SaslStep>;
}

/** Reads and changes the log level of the process. */
export interface LogLevelControl {
  readonly logLevel: LogLevel;
  setLogLevel(level: LogLevel, principal: string): void;
}

/** External dependencies that only the API handlers need: cryptography, authentication and auditing. */
export interface ApiPorts {
  readonly deriveScramKeys: DeriveScramKeys;
  /** Returns the authenticator of a listener, or undefined if it has no SASL. Called once per listener. */
  readonly logins: (listener: string) => ListenerAuthenticator | undefined;
  /** Undefined in an embedded broker, whose logger belongs to the application. */
  readonly logging: LogLevelControl | undefined;
  readonly audit: Audit;
  readonly admitChange: AdmitChange;
}
