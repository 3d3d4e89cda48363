import type { RestartCheck } from '@milena/controller';

/** What the supervisor's `/readyz` needs to know about a broker. A reason is undefined if there is none. */
export interface BrokerStatus {
  readonly whyNotReady: string | undefined;
  readonly whyNotInSync: string | undefined;
  readonly isDecommissioned: boolean;
}

/** A request of the supervisor to a broker. Empty `names` select all metrics. */
export type BrokerRequest =
  | { readonly type: 'status' }
  | { readonly type: 'metrics'; readonly names: readonly string[] }
  | { readonly type: 'restartCheck' };

/** The response to each type of request. `metrics` has the text of each metric family. */
export interface BrokerResponses {
  readonly status: BrokerStatus;
  readonly metrics: readonly string[];
  readonly restartCheck: RestartCheck;
}

/** A message of the supervisor on a broker's IPC channel. */
export interface SupervisorMessage {
  readonly id: number;
  readonly request: BrokerRequest;
}

/**
 * A message of a broker on its IPC channel. After `loaded` it handles requests and signals, and after `serving` its
 * start is complete. `runService` sends `stopping` while a shutdown makes progress.
 * The response to a request that has failed is undefined.
 */
export type BrokerMessage =
  | { readonly type: 'loaded' | 'serving' | 'stopping' }
  | { readonly type: 'response'; readonly id: number; readonly response: unknown };
