import type { GroupCoordinators } from '@milena/broker-server';

/** The requests after which a group may have other subscriptions, or be deleted. */
const MEMBERSHIP_APIS = /^(JoinGroup|LeaveGroup|DeleteGroups|\w+GroupHeartbeat)$/;

/**
 * The topics that each group has subscribed to. A coordinator forgets them when a member leaves, which would hide the
 * records of a topic on which the member crashed before its first commit.
 */
export class PastSubscriptions {
  readonly #topics = new Map<string, Set<string>>();

  topicsOf(groupId: string): Iterable<string> {
    return this.#topics.get(groupId) ?? [];
  }

  /** Processes a client's request, and records the subscriptions of its groups before and after it. */
  async around<Response>(
    request: { readonly api: string; readonly groupIds: Iterable<string>; readonly coordinators: GroupCoordinators },
    process: () => Promise<Response>,
  ): Promise<Response> {
    if (!MEMBERSHIP_APIS.test(request.api)) return process();
    this.#record(request.coordinators, request.groupIds);
    const response = await process();
    this.#record(request.coordinators, request.groupIds);
    return response;
  }

  /** Forgets all but the subscriptions that the groups have at these coordinators. */
  reset(brokers: readonly GroupCoordinators[]): void {
    const groupIds = [...this.#topics.keys()];
    this.#topics.clear();
    for (const coordinators of brokers) this.#record(coordinators, groupIds);
  }

  #record(coordinators: GroupCoordinators, groupIds: Iterable<string>): void {
    for (const groupId of groupIds) {
      const current = coordinators.subscribedTopics(groupId);
      if (current.ok) this.#topics.set(groupId, new Set([...this.topicsOf(groupId), ...current.value]));
      else if (current.error.code === 'GROUP_ID_NOT_FOUND') this.#topics.delete(groupId);
    }
  }
}
