import { createContext, use } from 'react';

/** The reason why the pages cannot show the current state of the cluster. */
export interface Outage {
  /** `gateway` does not respond to the browser. `quorum` does not respond to the gateway, whose metadata is thus stale. */
  readonly unreachable: 'gateway' | 'quorum';
  /** When the data was last known to be current, in milliseconds since the Unix epoch; undefined if that is unknown. */
  readonly sinceMs: number | undefined;
}

/** Provides the result of `useOutage`. */
export const OutageContext = createContext<Outage | undefined>(undefined);

/** The current outage, if there is one. A view must not claim to be live or healthy during an outage. */
export const useOutage = (): Outage | undefined => use(OutageContext);
