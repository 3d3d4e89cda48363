import type { GetCallerResponse } from '@milena/proto/admin/user';
import { createContext, use } from 'react';
import { mayPerform, type Operation, type ResourceType } from './permissions';

/** Provides the response of GetCaller to `useCaller`. */
export const CallerContext = createContext<GetCallerResponse | undefined>(undefined);

/** The caller's identity and permissions, and the settings of the gateway. */
export function useCaller(): GetCallerResponse {
  const caller = use(CallerContext);
  if (caller === undefined) throw new Error('useCaller must be called inside SessionGate');
  return caller;
}

/** Returns `mayPerform` for the current caller. */
export function useMay(): (operation: Operation, type: ResourceType, name?: string) => boolean {
  const caller = useCaller();
  return (operation, type, name) => mayPerform(caller, operation, type, name);
}
