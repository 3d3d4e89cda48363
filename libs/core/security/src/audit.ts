/** An event for the audit log. Its fields must not contain secrets. */
export interface AuditEvent {
  readonly event: 'login failed' | 'denied' | 'change';
  readonly [fact: string]: unknown;
}

/** Records an audit event. Never throws and never blocks. */
export type Audit = (event: AuditEvent) => void;

/**
 * Charges the audit record of an administrative change to its principal's budget, before the change is applied. If it
 * returns false, the budget is used up and the caller must reject the request, so that no change is applied without a
 * record.
 */
export type AdmitChange = (change: AuditEvent) => boolean;

/** Request fields that are omitted from the audit log, because they may contain a secret or are irrelevant. */
const OMITTED_FIELDS = /^(value|password|salt|saltedPassword|hmac|timeoutMs|\$typeName|\$unknown)$/;

/** Returns a copy of a request that is safe for the audit log: without credentials and without config values. */
export function withoutSecrets(request: unknown): unknown {
  if (Array.isArray(request)) return request.map(withoutSecrets);
  if (typeof request !== 'object' || request === null) return typeof request === 'bigint' ? String(request) : request;
  const fields = Object.entries(request).filter(([name]) => !OMITTED_FIELDS.test(name));
  return Object.fromEntries(fields.map(([name, value]) => [name, auditedValue(name, value)]));
}

function auditedValue(field: string, value: unknown): unknown {
  // In the admin API, `set` maps config keys to values, and `records` holds the keys and values of produced records.
  if (field === 'set') return Object.keys(value as object);
  return field === 'records' && Array.isArray(value) ? value.length : withoutSecrets(value);
}
