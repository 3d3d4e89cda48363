export { createVirtualTime, type VirtualTime } from './virtual-time';
export { createPausableTimers, type PausableTimers } from './pausable-timers';
export { createProcessTime, type ProcessTime } from './process-time';
export { createSeededRandom, type SeededRandom } from '../memory/seeded-random';
export { createMemoryDisk, type MemoryDisk } from '../memory/memory-disk';
export { createMemoryDiskWriter } from './memory-disk-writer';
export type { CrashMode } from '../memory/memory-directory';
export type { DiskFault } from '../memory/disk-faults';
export { createMemoryStateStores, type MemoryStateStores } from '../memory/memory-state-stores';
export { describeStateStoreContract } from './state-store-contract';
export {
  createMemoryNetwork,
  type MemoryNetwork,
  type MemoryServer,
  type NetworkProcess,
} from '../memory/memory-network';
export type { Delivery } from '../memory/memory-exchange';
export { createRecordingLogger, type RecordingLogger } from './recording-logger';
export { createRecordingTracer, type RecordedSpan, type RecordingTracer } from './recording-tracer';
export { memoryCompressor } from './compressor/memory-compressor';
export { describeCompressorContract } from './compressor/compressor-contract';
export { describeDiskContract } from './disk-contract';
export { describeTimersContract } from './timers-contract';
export { describeChannelContract } from './channel-contract';
export { MAX_QUEUED_BYTES, type ContractServer } from './channel-contract-fixture';
export { ScriptedPeer } from './scripted-peer';
export { fuzz } from './fuzz';
export { fuzzFraming } from './fuzz-framing';
export { fakeSchemaEngine } from './fake-schema-engine';
export { createMemoryObjectService, type MemoryObjectService } from './object-store/memory-object-service';
export type { StoreBehavior, StoreFault, StoreOperation, StoreRequest } from './object-store/store-faults';
export { describeObjectStoreContract } from './object-store/object-store-contract';
