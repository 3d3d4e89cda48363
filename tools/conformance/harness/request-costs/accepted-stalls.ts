/**
 * APIs that exceed 100 ms or come too close to it for a reliable test, with their own bound: about twice the measured
 * time. docs/reference/request-costs.md gives the reason for each.
 */
export const ACCEPTED_STALLS_MS: Record<string, number> = {
  Produce: 250,
  Fetch: 250,
  OffsetCommit: 200,
  CreateTopics: 250,
  CreatePartitions: 400,
  DeleteTopics: 250,
  AlterPartitionReassignments: 250,
  CreateAcls: 300,
  DeleteAcls: 250,
  DeleteGroups: 300,
  ShareFetch: 300,
  AlterShareGroupOffsets: 300,
  AlterUserScramCredentials: 400,
  ConsumerGroupHeartbeat: 300,
};
