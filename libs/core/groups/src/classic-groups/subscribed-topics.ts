import { MalformedInput } from '@milena/bytes';
import { consumerSubscription } from '@milena/kafka-protocol';

/** The protocol type of consumers, the only one whose member metadata the coordinator can parse. */
export const CONSUMER_PROTOCOL_TYPE = 'consumer';

/** The parts of a classic group from which its subscriptions are derived. */
export interface Subscribers {
  readonly protocolType: string | undefined;
  readonly protocolName: string | undefined;
  readonly members: ReadonlyMap<string, { metadataFor(protocolName: string | undefined): Buffer }>;
}

/**
 * Returns the topics that a group's members subscribe to (empty without members), or undefined if their metadata is not
 * valid consumer protocol.
 */
export function subscribedTopics(group: Subscribers): ReadonlySet<string> | undefined {
  if (group.protocolType !== CONSUMER_PROTOCOL_TYPE) return undefined;
  const topics = new Set<string>();
  try {
    for (const member of group.members.values()) {
      // Like Kafka, read only the fields of version 0: some clients claim a version whose fields they do not send.
      const subscription = consumerSubscription.decode(member.metadataFor(group.protocolName), 0);
      for (const topic of subscription.topics) topics.add(topic);
    }
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
  return topics;
}
