import {
  BrokerDescribeGroupRequestSchema,
  BrokerDescribeGroupResponseSchema,
  type WireGroupMember,
} from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** A request that identifies a group by its id. */
export interface BrokerGroupRequest {
  readonly groupId: string;
}

/** A member of a group. `metadata` and `assignment` are encoded by the clients and opaque to the broker. */
export interface BrokerGroupMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly metadata: Uint8Array;
  readonly assignment: Uint8Array;
}

/** A group as its coordinator sees it. */
export interface BrokerDescribeGroupResponse {
  /** Group state as Kafka names it, e.g. `Stable`. */
  readonly state: string;
  /** Group type as Kafka names it, e.g. `share`. Absent if the broker is too old to report it. */
  readonly type?: string;
  readonly protocolType: string;
  readonly protocolName: string;
  readonly members: readonly BrokerGroupMember[];
}

/** Describes a group. Fails with GROUP_ID_NOT_FOUND if the group does not exist. */
export const describeGroupRpc = defineRpc(
  'broker.v1.BrokerAdminService/DescribeGroup',
  {
    schema: BrokerDescribeGroupRequestSchema,
    toWire: ({ groupId }: BrokerGroupRequest) => ({ groupId }),
    fromWire: ({ groupId }): BrokerGroupRequest => ({ groupId }),
  },
  {
    schema: BrokerDescribeGroupResponseSchema,
    toWire: ({ members, ...group }: BrokerDescribeGroupResponse) => ({
      ...group,
      members: members.map((member) => ({ ...member })),
    }),
    fromWire: ({ state, type, protocolType, protocolName, members }): BrokerDescribeGroupResponse => ({
      state,
      ...(type !== '' && { type }),
      protocolType,
      protocolName,
      members: members.map(memberFromWire),
    }),
  },
);

function memberFromWire(message: WireGroupMember): BrokerGroupMember {
  const { memberId, groupInstanceId, clientId, clientHost, metadata, assignment } = message;
  const instance = groupInstanceId === undefined ? {} : { groupInstanceId };
  return { memberId, ...instance, clientId, clientHost, metadata, assignment };
}
