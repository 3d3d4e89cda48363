import type { Steps } from '@milena/model';
import { assign, isChanged, type Broker, type Layout, type Partition, type Topic } from '../layout';
import { Candidates } from './candidates';
import { evenOut } from './even-out';
import type { Scope } from './even-replicas';

/** Evens out the preferred leaderships over the open brokers by reordering replicas, which copies no data. */
export function* evenLeaders(layout: Layout, scope: Scope): Steps<void> {
  const planned = new Candidates(layout.budget);
  const others = new Candidates(layout.budget);
  const topicLeaders = new Map<Topic, Map<Broker, number>>();
  const leadersOf = (topic: Topic, broker: Broker): number => topicLeaders.get(topic)?.get(broker) ?? 0;
  const add = (leader: Broker, partition: Partition): void => {
    topicLeaders.get(partition.topic)?.set(leader, leadersOf(partition.topic, leader) + 1);
    if (partition.pinned) return;
    if (isChanged(partition)) planned.add(leader, partition);
    else if (scope === 'all') others.add(leader, partition);
  };
  for (const topic of layout.topics) {
    topicLeaders.set(topic, new Map());
    for (const partition of topic.partitions) {
      const [leader] = partition.replicas;
      if (leader !== undefined) add(leader, partition);
      if (layout.budget.endsStep(3)) yield;
    }
  }
  yield* evenOut(layout, {
    countOf: (broker) => broker.leaders,
    find(from, to) {
      const suits = ({ replicas }: Partition): boolean => replicas[0] === from && replicas.includes(to);
      // Prefer a topic of which `from` leads more, so that the leaders of one busy topic do not gather on one broker.
      const suitsTopic = (partition: Partition): boolean =>
        suits(partition) && leadersOf(partition.topic, from) > leadersOf(partition.topic, to);
      return (
        planned.find(from, suitsTopic) ??
        others.find(from, suitsTopic) ??
        planned.find(from, suits) ??
        others.find(from, suits)
      );
    },
    transfer(partition, from, to) {
      const { replicas, topic } = partition;
      assign(partition, replicas.with(replicas.indexOf(to), from).with(0, to));
      topicLeaders.get(topic)?.set(from, leadersOf(topic, from) - 1);
      add(to, partition);
    },
  });
}
