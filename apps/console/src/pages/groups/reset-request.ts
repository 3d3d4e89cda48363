import type { MessageInitShape } from '@bufbuild/protobuf';
import { LogPosition, type ResetGroupOffsetsRequestSchema } from '@milena/proto/admin/group';
import { parseInt64 } from '../../format/numbers';
import { parsePartitions } from '../../format/partitions';
import { parseTime } from '../../format/time';

type ResetRequest = MessageInitShape<typeof ResetGroupOffsetsRequestSchema>;

/** The fields of the form that resets offsets, as the user typed them. */
export interface ResetFields {
  /** Empty for all topics of the group. */
  readonly topic: string;
  readonly partitions: string;
  readonly target: 'earliest' | 'latest' | 'time' | 'offset' | 'shift';
  /** The time, the offset or the shift. */
  readonly value: string;
}

/** Builds the request for the group with the resource name `name`. Throws an error that names an invalid field. */
export function resetRequest(name: string, fields: ResetFields): ResetRequest {
  const target = resetTarget(fields);
  if (fields.topic === '') return { name, allTopics: true, target };
  return { name, topic: `topics/${fields.topic}`, partitionIndexes: parsePartitions(fields.partitions), target };
}

function resetTarget({ target, value }: ResetFields): NonNullable<ResetRequest['target']> {
  switch (target) {
    case 'earliest':
      return { case: 'position', value: LogPosition.START };
    case 'latest':
      return { case: 'position', value: LogPosition.END };
    case 'time':
      return { case: 'time', value: parseTime(value) };
    case 'offset':
      return { case: 'offset', value: parseInt64('Offset', value) };
    case 'shift':
      return { case: 'shift', value: parseInt64('Shift', value.replace(/^\+/, '')) };
  }
}
