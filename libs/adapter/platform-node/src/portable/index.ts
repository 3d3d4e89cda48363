export { nodeClock } from '../node-clock';
export { createNodeCompressor } from '../compression/node-compressor';
export { createNodeRandom } from '../node-random';
export { nodeTimers } from '../node-timers';
export { claimDirectory, claimedDisk } from './claimed-disk';
export { PORTABLE_CODECS } from './portable-codecs';
export { deriveScramKeys } from '../scram-keys';
