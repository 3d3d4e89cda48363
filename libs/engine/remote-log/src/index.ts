export { allSegments, findSegment, referencedKeys, segmentKeys } from './find-segment';
export {
  stateOfManifest,
  type Manifest,
  type ManifestPage,
  type RemoteRange,
  type RemoteSegment,
} from './format/manifest';
export {
  BACKUP_PREFIX,
  markerKey,
  newObjectName,
  parseMarkerKey,
  parseObjectName,
  versionPrefix,
  objectKey,
  parseObjectKey,
  partitionPrefix,
  topicPrefix,
  TOPICS_PREFIX,
  type ParsedKey,
  type RemotePartition,
} from './format/object-keys';
export { decodeManifest, decodePage } from './format/manifest-codec';
export { hasSegments } from './has-segments';
export { listObjects, type Listing } from './list-objects';
export { readCommittedManifest } from './read-committed-manifest';
export { chainEndingWith, readLinkedSegments } from './rebuild/linked-segments';
export { writeRebuiltManifest } from './rebuild/write-rebuilt-manifest';
export { retryingStore } from './retrying-store';
export { decodeIndex, type LinkedSegment } from './format/segment-index';
export { readIndex, readManifest, readPage, type RemoteAccess } from './read-objects';
export { corruptObject, isObjectLost, newerObject, type RemoteError, type RemoteResult } from './remote-result';
export type { ReaderSettings } from './reader/reader-options';
export { RemoteLogReader } from './reader/remote-log-reader';
export { putManifest, writeManifest } from './write/write-manifest';
export { copySegment } from './write/copy-segment';
export { verifySegment, writeSegment, type UploadPacer } from './write/write-segment';
export { readText, writeText } from './format/envelope';
