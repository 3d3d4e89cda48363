export { createMemoryDisk } from './memory-disk';
export { createMemoryNetwork, type MemoryNetwork } from './memory-network';
/** @public The inferred return type of `createNodeBase` in milena-kafka names these. */
export type { MemoryServer, NetworkProcess } from './memory-network';
export { createMemoryStateStores } from './memory-state-stores';
