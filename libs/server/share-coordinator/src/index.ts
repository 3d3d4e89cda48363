export type { BrokerShares } from './broker-shares';
export { createBrokerShares, type HostedShares } from './create-broker-shares';
export { serveDeadLetters } from './dead-letters/write-letters-here';
export { serveShareStates } from './serve-share-states';
export type { SharerFetch, SharerRequest } from './share-members';
