export { createMemoryDisk } from './memory-disk';
export { createMemoryNetwork, type MemoryNetwork, type MemoryServer, type NetworkProcess } from './memory-network';
export { createMemoryStateStores } from './memory-state-stores';
