export { brokerModuleProblems } from './broker-module-problems';
export { nodeDisk } from './node-disk';
export { createNodePlatform } from './node-platform';
export { openFilesLimit } from './open-files-limit';
export { loadPageCache } from './page-cache/load-page-cache';
export { portProblem, reservePort, reservePorts } from './reserve-port';
export { deriveScramKeys, scramHashes } from './scram-keys';
export { createSecretCipher } from './secret-cipher';
export { sizeThreadPool } from './size-thread-pool';
