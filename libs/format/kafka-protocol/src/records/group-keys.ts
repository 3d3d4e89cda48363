import { string } from '../field';
import { defineRecordSchema } from './record-schema';

/** Defines the key of a per-group record in `__consumer_offsets`. The key's version is the record type. */
export const groupKey = (type: number) => defineRecordSchema({ groupId: string('0+') }, { min: type, max: type });
/** Defines the key of a per-member record in `__consumer_offsets`. The key's version is the record type. */
export const memberKey = (type: number) =>
  defineRecordSchema({ groupId: string('0+'), memberId: string('0+') }, { min: type, max: type });
