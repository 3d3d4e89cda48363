import type { Platform, SchemaEngine, TraceContext } from '@milena/platform';
import { registryFailure, type RegistryResult } from '@milena/schemas';
import type { Access, Operation } from '@milena/security';
import type { RegistryCaller } from './registry-operations';

/** The ports that the registry's operations use. */
export type RegistryPlatform = Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter' | 'tracer'>;

/** One call of an operation. */
export interface RegistryCall extends RegistryCaller {
  /** The operation's name in the audit log, e.g. `RegisterSchema`. */
  readonly api: string;
  readonly access: Access;
  /** The schema engine, as the caller's principal. */
  readonly engine: SchemaEngine;
  /** The time on the monotonic clock after which the call starts no further work. */
  readonly deadlineMs: number;
}

/** Authorizes an operation on a subject, or on the cluster for null. Audits a denial and returns its error. */
export function denial(
  { access, principal, api }: RegistryCall,
  operation: Operation,
  subject: string | null,
): RegistryResult<never> | undefined {
  const denied = subject === null ? access.denial(operation, 'CLUSTER') : access.denial(operation, 'SUBJECT', subject);
  if (denied === undefined) return undefined;
  const resource = subject === null ? 'the cluster' : `subject '${subject}'`;
  const message = `${principal} is not authorized to call ${api}: that needs ${operation} on ${resource}`;
  return registryFailure('ACCESS_DENIED', message);
}

/** Runs a step of a call in a child span, if the call is traced. */
export async function inSpan<
  T extends { readonly ok: true } | { readonly ok: false; readonly error: { code: string } },
>(
  { tracer }: RegistryPlatform,
  { trace }: RegistryCall,
  name: string,
  step: (trace?: TraceContext) => Promise<T>,
): Promise<T> {
  if (trace === undefined) return step();
  const span = tracer.startSpan(name, { parent: trace });
  const result = await step(span.context);
  span.end(result.ok ? undefined : result.error.code);
  return result;
}
