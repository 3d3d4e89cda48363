export { createVirtualTime, type VirtualTime } from './virtual-time';
export { createPausableTimers, type PausableTimers } from './pausable-timers';
export { createProcessTime, type ProcessTime, type ProcessTimeOptions } from './process-time';
export { createSeededRandom, type SeededRandom } from '../memory/seeded-random';
export { createMemoryDisk, type MemoryDisk, type MemoryDiskOptions } from '../memory/memory-disk';
export type { CrashMode } from '../memory/memory-directory';
export type { DiskFault, DiskOperation } from '../memory/disk-faults';
export {
  createMemoryStateStores,
  type MemoryStateStores,
  type MemoryStateStoresOptions,
} from '../memory/memory-state-stores';
export { describeStateStoreContract, type StateStoreContractSubject } from './state-store-contract';
export {
  createMemoryNetwork,
  type MemoryNetwork,
  type MemoryNetworkOptions,
  type MemoryServer,
  type NetworkProcess,
} from '../memory/memory-network';
export type { Delivery } from '../memory/memory-exchange';
export { createRecordingLogger, type LogLine, type RecordingLogger } from './recording-logger';
export { memoryCompressor } from './compressor/memory-compressor';
export { describeCompressorContract } from './compressor/compressor-contract';
export { describeDiskContract, type DiskContractSubject } from './disk-contract';
export { describeTimersContract, type TimersContractSubject } from './timers-contract';
export { describeChannelContract } from './channel-contract';
export { MAX_QUEUED_BYTES, type ChannelContractSubject, type ContractServer } from './channel-contract-fixture';
export { ScriptedPeer, type ScriptedPeerOptions } from './scripted-peer';
export { fuzz } from './fuzz';
export { fuzzFraming } from './fuzz-framing';
