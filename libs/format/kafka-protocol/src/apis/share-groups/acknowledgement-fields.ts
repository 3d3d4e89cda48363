import { array, int32, int64, int64Clamped, int8List, string, struct } from '../../field';

/** Acknowledgements by offset range, with either one acknowledge type for the range or one per offset. */
export const acknowledgementBatches = array('0+', {
  firstOffset: int64Clamped('0+'),
  lastOffset: int64Clamped('0+'),
  acknowledgeTypes: int8List('0+'),
});

/** The current leader of a partition, to which the client should send its next request. */
export const currentLeader = struct('0+', { leaderId: int32('0+'), leaderEpoch: int32('0+') });

/** The endpoints of the leaders named in a response. Unlike in Fetch, this is not a tagged field. */
export const leaderEndpoints = array('0+', {
  nodeId: int32('0+'),
  host: string('0+'),
  port: int32('0+'),
  rack: string('0+', { nullable: '0+', default: null }),
});

/** Fields of an inclusive offset range, such as the records that a member has acquired. */
export const offsetRange = { firstOffset: int64('0+'), lastOffset: int64('0+') };
