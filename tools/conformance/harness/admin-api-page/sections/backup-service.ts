// The example cluster has no tiered storage. The cases in tiered-storage/ call these methods on clusters that do.
const rejection = 'INVALID_CONFIG';

export const rejections = {
  GetBackup: rejection,
  CreateBackup: rejection,
  RestoreCluster: rejection,
  RestoreTopic: rejection,
  VerifyBackup: rejection,
  PurgeDeletedTopic: rejection,
  TakeOverStore: rejection,
  ResumeRetention: rejection,
  RebuildManifest: rejection,
};
