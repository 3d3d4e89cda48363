/** A login has succeeded. */
export interface Proven {
  readonly user: string;
  /** When what it was proven by ceases to count; wall clock. */
  readonly expiresAtMs?: number;
}

/** A login has failed. */
export interface Unproven {
  /** What the client is told, and the log. */
  readonly refusal: string;
  /** Who it has claimed to be. */
  readonly claimed?: string;
  /** Nothing was checked: the same login may succeed later. */
  readonly isBusy?: true;
}

/** What a server makes of a client's message: its answer, with the user if it is the last, or a refusal. */
export type SaslStep = { readonly reply: string; readonly proven?: Proven } | Unproven;

/** The same for a user who is unknown. */
export const WRONG_PASSWORD = 'wrong user name or password';
/** The refusal of an authorization identity other than one's own (CVE-2017-12610). */
export const NO_PROXY = 'nobody may log in as somebody else';
