import { Topic_Health as Health, type Topic } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useOutage } from '../../api/use-outage';
import { formatCount } from '../../format/numbers';
import { Badge } from '../../ui/notices';

/** The choices of the health filter: a label, and the `filter` of ListTopics. */
export const HEALTH_FILTERS: Readonly<Record<string, readonly [label: string, filter: string]>> = {
  '': ['Any health', ''],
  unhealthy: ['Any problem', 'health != HEALTH_HEALTHY'],
  offline: ['Offline', 'health = HEALTH_OFFLINE'],
  'under-min-isr': ['Under min ISR', 'health = HEALTH_UNDER_MIN_ISR'],
  'under-replicated': ['Under-replicated', 'health = HEALTH_UNDER_REPLICATED'],
};

const PROBLEMS = {
  [Health.UNDER_REPLICATED]: ['warning', 'under-replicated'],
  [Health.UNDER_MIN_ISR]: ['danger', 'under min ISR'],
  [Health.OFFLINE]: ['danger', 'offline'],
} as const;

/** The most severe problem of a topic's partitions and how many have it, as a link to them. */
export function TopicHealth({ topic }: { readonly topic: Topic }): ReactNode {
  const { name, health, affectedPartitionCount } = topic;
  // During an outage, the metadata may lack the latest changes of leaders and ISRs.
  if (useOutage() !== undefined || health === Health.UNSPECIFIED) return <Badge>unknown</Badge>;
  if (health === Health.HEALTHY) return <Badge tone="success">healthy</Badge>;
  const [tone, problem] = PROBLEMS[health];
  return (
    <Link href={`/${name}/partitions`}>
      <Badge tone={tone}>
        {formatCount(affectedPartitionCount)} {problem}
      </Badge>
    </Link>
  );
}
