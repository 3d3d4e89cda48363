import type { Fault, Faults, RequestFault } from '../api/faults';
import { disposers } from './disposers';
import type { Remote } from './remote';

/** Implements `kafka.faults` with calls to the server. */
export function remoteFaults(remote: Remote): Faults {
  function fault(id: number): Fault {
    const undo = (): Promise<void> => remote('fault.undo', { fault: id });
    // A synchronous `using` cannot await the undo; a failure shows up in the next call.
    return {
      undo,
      ...disposers('asyncDispose', undo),
      ...disposers('dispose', () => void undo().catch(() => undefined)),
    };
  }
  const ofRequests = (id: number): RequestFault => ({
    ...fault(id),
    hit: (times, options) => remote('fault.hit', { ...options, fault: id, times }),
  });
  return {
    error: async (api, error, scope) => ofRequests(await remote('faults.error', { ...scope, api, error })),
    delay: async (api, by, scope) => ofRequests(await remote('faults.delay', { ...scope, api, by })),
    dropResponse: async (api, scope) => ofRequests(await remote('faults.dropResponse', { ...scope, api })),
    closeConnections: (scope) => remote('faults.closeConnections', scope),
    killBroker: async (broker) => fault(await remote('faults.killBroker', { broker })),
    restartBroker: (broker) => remote('faults.restartBroker', { broker }),
    moveLeader: (topic, options) => remote('faults.moveLeader', { ...options, topic }),
    expireMember: (group, options) => remote('faults.expireMember', { ...options, group }),
    fillDisk: async (broker) => fault(await remote('faults.fillDisk', { broker })),
  };
}
