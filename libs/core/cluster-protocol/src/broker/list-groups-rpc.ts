import { errorCode, errorName, type ErrorName } from '@milena/model';
import { BrokerListGroupsRequestSchema, BrokerListGroupsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire } from '../wire-values';

/** Request for one page of the groups that a broker coordinates. */
export interface BrokerListGroupsRequest {
  /** Returns only groups whose id sorts after this one in byte order; empty for the first page. */
  readonly after: string;
  readonly limit: number;
  /** Returns only groups in one of these states, given by Kafka's names; empty for all groups. */
  readonly states: readonly string[];
}

/** Summary of a group in a ListGroups response. */
export interface BrokerListedGroup {
  readonly groupId: string;
  readonly protocolType: string;
  /** Group state as Kafka names it, e.g. `Stable`. */
  readonly state: string;
  /** Group type as Kafka names it, e.g. `share`. Absent if the broker is too old to report it. */
  readonly type?: string;
  /** Absent if the broker is too old to report it. */
  readonly memberCount?: number;
}

/** One page of the groups that a broker coordinates, sorted by group id. */
export interface BrokerListGroupsResponse {
  /** COORDINATOR_LOAD_IN_PROGRESS means that some groups are still loading and are missing from the list. */
  readonly error: ErrorName;
  readonly groups: readonly BrokerListedGroup[];
}

/** Lists groups that a broker coordinates. */
export const listGroupsRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListGroups',
  {
    schema: BrokerListGroupsRequestSchema,
    toWire: ({ after, limit, states }: BrokerListGroupsRequest) => ({ after, limit, states: [...states] }),
    fromWire: ({ after, limit, states }): BrokerListGroupsRequest => ({
      after,
      limit: naturalFromWire(limit, 'limit'),
      states,
    }),
  },
  {
    schema: BrokerListGroupsResponseSchema,
    toWire: ({ error, groups }: BrokerListGroupsResponse) => ({
      errorCode: errorCode(error),
      groups: [...groups],
    }),
    fromWire: (message): BrokerListGroupsResponse => ({
      error: errorName(message.errorCode),
      groups: message.groups.map(({ groupId, protocolType, state, type, memberCount }) => ({
        groupId,
        protocolType,
        state,
        ...(type !== '' && { type }),
        ...(memberCount !== undefined && { memberCount: naturalFromWire(memberCount, 'member count') }),
      })),
    }),
  },
);
