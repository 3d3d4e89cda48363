export { createMemoryDisk } from './memory-disk';
export { createMemoryNetwork } from './memory-network';
export { createMemoryStateStores } from './memory-state-stores';
