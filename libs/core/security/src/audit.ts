/** Something that is to be seen afterwards. Its facts hold no secret. */
export interface AuditEvent {
  readonly event: 'login failed' | 'denied' | 'change';
  readonly [fact: string]: unknown;
}

/** Takes note of it; never throws and never waits. */
export type Audit = (event: AuditEvent) => void;

/**
 * Charges the audit record of an administrative change to its principal's budget, before the change is applied. If it returns
 * false, the budget is used up and the caller must reject the request, so that no change is applied without a record.
 */
export type AdmitChange = (change: AuditEvent) => boolean;

/** Fields of requests that may hold a secret, or say nothing. */
const UNTOLD = /^(value|salt|saltedPassword|hmac|timeoutMs|\$typeName|\$unknown)$/;

/** A request for a change as it may be written down: without credentials, and without what keys are set to. */
export function withoutSecrets(request: unknown): unknown {
  if (Array.isArray(request)) return request.map(withoutSecrets);
  if (typeof request !== 'object' || request === null) return typeof request === 'bigint' ? String(request) : request;
  const told = Object.entries(request).filter(([name]) => !UNTOLD.test(name));
  return Object.fromEntries(told.map(([name, value]) => [name, withoutSecrets(value)]));
}
