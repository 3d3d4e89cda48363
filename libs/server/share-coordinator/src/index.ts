export type { BrokerShares } from './broker-shares';
export { createBrokerShares } from './create-broker-shares';
export { serveDeadLetters } from './dead-letters/append-dead-letters';
export { serveShareStates } from './serve-share-states';
export type { ShareMemberFetch, ShareMemberRequest } from './share-members';
