import type { ListedGroup } from './group-views';

/** The protocol by which the members of a group rebalance, as ListGroups reports it. */
export type GroupType = ListedGroup['type'];

/** A member of a group, and the `client.id` of its client. */
export interface NamedMember {
  readonly memberId: string;
  readonly clientId: string;
}

/**
 * A step of a rebalance that the written records do not show. A classic group persists only the result, so it reports
 * every step. The other group types report only `started`, and only when they fence a member.
 */
export type RebalanceStep = { readonly groupId: string } & (
  | { readonly type: 'started'; readonly groupType: GroupType; readonly cause: string }
  | ({ readonly type: 'member joined' | 'member removed' | 'leader sent assignment' } & NamedMember)
  | {
      readonly type: 'generation formed';
      readonly generationId: number;
      readonly memberCount: number;
      /** The selected protocol, such as `range`; undefined if the generation has no members. */
      readonly protocolName: string | undefined;
    }
  | { readonly type: 'ended'; readonly outcome: 'stable' | 'converted' }
  | { readonly type: 'failed'; readonly error: string }
);
