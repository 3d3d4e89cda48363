import { MirrorService } from '@milena/proto/admin/mirror';
import type { ReactNode } from 'react';
import { useLocation } from 'wouter';
import { useMay } from '../../caller/caller';
import { ActionButton, ActionForm } from '../../ui/action';
import { PromoteForm } from './promote-form';

const { deleteMirrorLink, failoverMirror, pauseMirror, promoteMirror, resumeMirror } = MirrorService.method;

/** What an action applies to: one topic of a link, or without `topic` the whole link. */
interface Target {
  readonly link: string;
  readonly topic?: string;
}

/** The buttons that the state of a link or topic offers. */
export type MirrorAction = 'pause' | 'resume' | 'accept' | 'truncate' | 'promote' | 'failover';

const requestOf = ({ link, topic }: Target) => ({
  name: `mirrorLinks/${link}`,
  topics: topic === undefined ? [] : [`topics/${topic}`],
});

const ACTIONS = {
  pause: {
    label: 'Pause',
    method: pauseMirror,
    isDestructive: false,
    effect: 'Nothing is mirrored until you resume. Records that the source deletes meanwhile are missed.',
  },
  resume: {
    label: 'Resume',
    method: resumeMirror,
    isDestructive: false,
    effect: 'Mirroring continues, and a promotion in progress is cancelled. No record is deleted.',
  },
  accept: {
    label: 'Accept and resume',
    method: resumeMirror,
    isDestructive: true,
    effect:
      'The stopped partitions continue, and may retain deleted keys and show aborted records as committed. For an exact copy, delete the topic instead; the link then copies it again.',
  },
  truncate: {
    label: 'Truncate and resume',
    method: resumeMirror,
    isDestructive: true,
    effect:
      'The stopped partitions delete the records that the source no longer has, and continue. This cluster may have the only copy of these records.',
  },
  promote: {
    label: 'Promote',
    method: promoteMirror,
    isDestructive: true,
    effect:
      'Stop the producers and consumers at the source first. When the source is idle and everything is copied, mirroring ends for good, and this cluster accepts writes.',
  },
  failover: {
    label: 'Fail over',
    method: failoverMirror,
    isDestructive: true,
    effect:
      'Mirroring ends at once and for good, and this cluster accepts writes. Records that are not mirrored yet are lost, and open transactions are aborted. If the source still works, promote instead.',
  },
} as const;

/** The buttons that change the state of a link or of one mirror topic. */
export function MirrorActions({
  actions,
  ...target
}: Target & { readonly actions: readonly MirrorAction[] }): ReactNode {
  const isAllowed = useMay()('ALTER', 'CLUSTER');
  const { link, topic } = target;
  return actions.map((action) => {
    const { label, method, isDestructive, effect } = ACTIONS[action];
    return (
      <ActionButton
        key={action}
        label={label}
        title={`${label} ${topic ?? `all topics of link ${link}`}`}
        isAllowed={isAllowed}
        {...((action === 'failover' || action === 'truncate') && { variant: 'danger' })}
      >
        {action === 'promote' ? (
          <PromoteForm request={requestOf(target)} confirmName={topic ?? link}>
            <p>{effect}</p>
          </PromoteForm>
        ) : (
          <ActionForm
            // All these methods take a link and its topics.
            method={method as typeof resumeMirror}
            request={() => ({
              ...requestOf(target),
              ...(action === 'truncate' && { truncate: true }),
              ...(action === 'accept' && { acceptMissedTombstones: true }),
            })}
            submitLabel={label}
            {...(isDestructive && { confirmName: topic ?? link })}
          >
            <p>{effect}</p>
          </ActionForm>
        )}
      </ActionButton>
    );
  });
}

export function DeleteLinkButton({ link }: { readonly link: string }): ReactNode {
  const [, navigate] = useLocation();
  return (
    <ActionButton label="Delete link" variant="danger" isAllowed={useMay()('ALTER', 'CLUSTER')}>
      <ActionForm
        method={deleteMirrorLink}
        request={() => ({ name: `mirrorLinks/${link}` })}
        submitLabel="Delete link"
        confirmName={link}
        onDone={() => navigate('/mirrors')}
      >
        <p>The topics remain. Writes to the source are no longer reported.</p>
      </ActionForm>
    </ActionButton>
  );
}
