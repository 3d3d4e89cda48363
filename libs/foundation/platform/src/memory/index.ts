export { createMemoryDisk } from './memory-disk';
export { createMemoryNetwork, type MemoryNetwork } from './memory-network';
export { createMemoryStateStores } from './memory-state-stores';
