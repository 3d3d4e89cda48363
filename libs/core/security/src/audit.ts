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
const OMITTED_FIELDS = /^(value|password|\w+Pem|salt|saltedPassword|hmac|timeoutMs|\$typeName|\$unknown)$/;

/** Characters of a change's request, as JSON, after which the audit log cuts it off. */
export const AUDITED_CHARACTERS_MAX = 8_192;

/** The number of list elements that may still be copied. */
interface ElementBudget {
  remaining: number;
}

/**
 * Returns a copy of a request that is safe for the audit log: without credentials and without config values. It omits
 * list elements that the audit log would cut off, so that a large request does not block the event loop.
 */
export function withoutSecrets(request: unknown): unknown {
  // An element takes at least two characters, with its separator.
  return audited(request, { remaining: AUDITED_CHARACTERS_MAX / 2 + 1 });
}

function audited(value: unknown, budget: ElementBudget): unknown {
  if (Array.isArray(value)) return auditedList(value, budget);
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint' ? String(value) : value;
  const fields = Object.entries(value).filter(([name]) => !OMITTED_FIELDS.test(name));
  return Object.fromEntries(fields.map(([name, each]) => [name, auditedField(name, each, budget)]));
}

function auditedList(list: readonly unknown[], budget: ElementBudget): readonly unknown[] {
  const copy: unknown[] = [];
  for (const element of list) {
    if (budget.remaining === 0) break;
    budget.remaining -= 1;
    copy.push(audited(element, budget));
  }
  return copy;
}

function auditedField(field: string, value: unknown, budget: ElementBudget): unknown {
  // In the admin API, `set` maps config keys to values, and `records` holds the keys and values of produced records.
  if (field === 'set') return Object.keys(value as object);
  return field === 'records' && Array.isArray(value) ? value.length : audited(value, budget);
}
