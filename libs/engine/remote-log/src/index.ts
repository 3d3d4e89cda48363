export { referencedKeys } from './find-segment';
export {
  stateOfManifest,
  type Manifest,
  type ManifestPage,
  type RemoteRange,
  type RemoteSegment,
} from './format/manifest';
export {
  BACKUP_PREFIX,
  newObjectName,
  objectKey,
  parseObjectKey,
  partitionPrefix,
  topicPrefix,
  TOPICS_PREFIX,
  type ParsedKey,
  type RemotePartition,
} from './format/object-keys';
export { decodeManifest, decodePage } from './format/manifest-codec';
export { decodeIndex } from './format/segment-index';
export { readIndex, readManifest, readPage, type RemoteAccess } from './read-objects';
export { corruptObject, isObjectLost, type RemoteError, type RemoteResult } from './remote-result';
export type { ReaderSettings } from './reader/reader-options';
export { RemoteLogReader } from './reader/remote-log-reader';
export { putManifest, writeManifest } from './write/write-manifest';
export { writeSegment, type UploadPacer } from './write/write-segment';
export { readText, writeText } from './format/envelope';
