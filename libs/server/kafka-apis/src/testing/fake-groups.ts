import type { GroupCoordinators } from '@milena/group-coordinator';

/** A fake group coordinator. Methods that the spec has not scripted throw. */
export function fakeGroups(scripted: Partial<GroupCoordinators> = {}): GroupCoordinators {
  const unscripted = (name: string) => (): never => {
    throw new Error(`the spec has no response for groups.${name}`);
  };
  const methods: Partial<GroupCoordinators> = {
    partitionFor: unscripted('partitionFor'),
    locate: unscripted('locate'),
    consumerHeartbeat: unscripted('consumerHeartbeat'),
    shareHeartbeat: unscripted('shareHeartbeat'),
    describeShareGroup: unscripted('describeShareGroup'),
    shareStatesInitialized: unscripted('shareStatesInitialized'),
    shareStatesDeleted: unscripted('shareStatesDeleted'),
    streamsHeartbeat: unscripted('streamsHeartbeat'),
    joinGroup: unscripted('joinGroup'),
    syncGroup: unscripted('syncGroup'),
    heartbeat: unscripted('heartbeat'),
    leaveGroup: unscripted('leaveGroup'),
    commitOffsets: unscripted('commitOffsets'),
    fetchOffsets: unscripted('fetchOffsets'),
    describeGroup: unscripted('describeGroup'),
    describeConsumerGroup: unscripted('describeConsumerGroup'),
    describeStreamsGroup: unscripted('describeStreamsGroup'),
    listGroups: unscripted('listGroups'),
    deleteGroups: unscripted('deleteGroups'),
    deleteOffsets: unscripted('deleteOffsets'),
    commitTransactionOffsets: unscripted('commitTransactionOffsets'),
    endTransaction: unscripted('endTransaction'),
    ...scripted,
  };
  return methods as GroupCoordinators;
}
