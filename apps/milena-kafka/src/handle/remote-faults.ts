import { DEFAULT_TIMEOUT, milliseconds } from '../api/duration';
import type { Fault, Faults, RequestFault } from '../api/faults';
import { disposers } from './disposers';
import type { Remote } from './remote';

/** Implements `kafka.faults` with calls to the server. */
export function remoteFaults(remote: Remote): Faults {
  function fault(id: number): Fault {
    const undo = (): Promise<void> => remote('undo', id);
    // A synchronous `using` cannot await the undo; a failure shows up in the next call.
    return {
      undo,
      ...disposers('asyncDispose', undo),
      ...disposers('dispose', () => void undo().catch(() => undefined)),
    };
  }
  const ofRequests = (id: number): RequestFault => ({
    ...fault(id),
    hit: async (times = 1, { timeout = DEFAULT_TIMEOUT } = {}) => remote('hit', id, times, milliseconds(timeout)),
  });
  return {
    error: async (api, error, scope = {}) => ofRequests(await remote('disturb', api, { error: String(error) }, scope)),
    delay: async (api, by, scope = {}) =>
      ofRequests(await remote('disturb', api, { delayMs: milliseconds(by) }, scope)),
    dropResponse: async (api, scope = {}) => ofRequests(await remote('disturb', api, { dropsResponse: true }, scope)),
    closeConnections: (scope = {}) => remote('closeConnections', scope),
    killBroker: async (broker = 1) => fault(await remote('killBroker', broker)),
    restartBroker: (broker = 1) => remote('restartBroker', broker),
    moveLeader: (topic, options = {}) => remote('moveLeader', topic, options),
    expireMember: (group, options = {}) => remote('expireMembers', group, options),
    fillDisk: async (broker) => fault(await remote('fillDisk', broker ?? null)),
  };
}
