import { MirrorTopic_State as State } from '@milena/proto/admin/mirror';
import type { TopicMirror } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useMay } from '../../caller/caller';
import { Badge } from '../../ui/notices';

/** Marks a read-only mirror topic. It is a link for a caller who may open the mirror's page. */
export function MirrorBadge({
  topic,
  mirror,
}: {
  readonly topic: string;
  readonly mirror: TopicMirror | undefined;
}): ReactNode {
  const mayOpen = useMay()('DESCRIBE', 'CLUSTER');
  if (mirror === undefined || mirror.state === State.PROMOTED || mirror.state === State.FAILED_OVER) return null;
  const badge = <Badge tone="info">read-only mirror</Badge>;
  return mayOpen ? (
    <Link href={`/mirrors/${mirror.mirrorLink.slice('mirrorLinks/'.length)}/${topic}`}>{badge}</Link>
  ) : (
    badge
  );
}
