/** A successful SASL authentication. */
export interface SaslSuccess {
  readonly user: string;
  /** When the credential expires, in wall clock milliseconds. */
  readonly expiresAtMs?: number;
}

/** A failed SASL authentication. */
export interface SaslFailure {
  /** The error message, which is sent to the client and logged. */
  readonly rejection: string;
  /** The user name that the client claimed. */
  readonly claimed?: string;
  /** Set if the credentials were not checked, so that a retry may succeed. */
  readonly isBusy?: true;
}

/**
 * The server's result for one SASL message: a reply, which has the authenticated user if it is the last one, or a
 * failure.
 */
export type SaslStep = { readonly reply: string; readonly proven?: SaslSuccess } | SaslFailure;

/** The error message for both a wrong password and an unknown user, so that it does not reveal which users exist. */
export const WRONG_PASSWORD = 'wrong user name or password';
/** The error message for an authorization id that differs from the authenticated user (CVE-2017-12610). */
export const AUTHORIZATION_ID_MISMATCH = 'the authorization id must match the authenticated user name';
