import { useQuery } from '@connectrpc/connect-query';
import {
  MirrorLink_State as State,
  MirrorService,
  type MirrorLink,
  type NameSelector,
} from '@milena/proto/admin/mirror';
import type { ReactNode } from 'react';
import { CoordinatorLink } from '../../cluster/links';
import { formatByteRate, formatCount } from '../../format/numbers';
import { formatTime } from '../../format/time';
import { Facts, Stats } from '../../ui/facts';
import { Notice } from '../../ui/notices';
import { Card, Page } from '../../ui/page';
import { Prose } from '../../ui/prose';
import { QueryView } from '../../ui/query-view';
import { DeleteLinkButton, MirrorActions, type MirrorAction } from './mirror-actions';
import { formatLagTime, LinkBadges } from './mirror-cells';
import { MirrorTopicList } from './mirror-topic-list';

const ACTIONS: ReadonlyMap<State, readonly MirrorAction[]> = new Map([
  [State.ACTIVE, ['pause', 'promote', 'failover']],
  [State.PAUSED, ['resume', 'promote', 'failover']],
  [State.PROMOTING, ['resume', 'failover']],
]);

/** One link: its lag, its problems, its topics and its settings. */
export function LinkPage({ link }: { readonly link: string }): ReactNode {
  const query = useQuery(MirrorService.method.getMirrorLink, { name: `mirrorLinks/${link}` });
  const current = query.isSuccess ? query.data.mirrorLink : undefined;
  const actions = current && (
    <>
      <MirrorActions key={current.uid} link={link} actions={ACTIONS.get(current.state) ?? []} />
      {current.readOnlyTopicCount === 0 && <DeleteLinkButton link={link} />}
    </>
  );
  return (
    <Page
      title={link}
      parent={{ label: 'Mirrors', href: '/mirrors' }}
      description={current && <LinkBadges link={current} />}
      actions={actions}
    >
      <QueryView query={query}>
        {({ mirrorLink }) =>
          mirrorLink && (
            <>
              <LinkStatus link={mirrorLink} />
              <MirrorTopicList link={link} />
              <LinkSettings link={mirrorLink} />
            </>
          )
        }
      </QueryView>
    </Page>
  );
}

function LinkStatus({ link }: { readonly link: MirrorLink }): ReactNode {
  const { topicCount, readOnlyTopicCount, lag, lagDuration, errorMessage, problems } = link;
  return (
    <>
      <Stats
        items={{
          'Read-only topics': formatCount(readOnlyTopicCount),
          'Writable topics': formatCount(topicCount - readOnlyTopicCount),
          [errorMessage === '' ? 'Lag' : 'Last known lag']: formatCount(lag),
          'Lag time': formatLagTime(lagDuration),
        }}
      />
      {errorMessage !== '' && (
        <Notice tone="danger" title="The link fails to sync">
          <Prose text={errorMessage} />
        </Notice>
      )}
      {problems.length > 0 && (
        <Notice tone="warning">
          {problems.map((problem, index) => (
            <p key={index}>
              <Prose text={problem} />
            </p>
          ))}
        </Notice>
      )}
    </>
  );
}

function selectorText(selector: NameSelector | undefined): ReactNode {
  if (selector === undefined || selector.include.length === 0) return 'none';
  return (
    <>
      <code>{selector.include.join(', ')}</code>
      {selector.exclude.length > 0 && (
        <>
          , except <code>{selector.exclude.join(', ')}</code>
        </>
      )}
    </>
  );
}

function LinkSettings({ link }: { readonly link: MirrorLink }): ReactNode {
  const { settings, sourceClusterId, coordinatorId, lastSyncTime } = link;
  if (settings === undefined) return null;
  const { connection, rateLimitBytesPerSecond: rateLimit = 0n } = settings;
  const extras = [
    settings.mirrorAcls && 'ACLs',
    settings.mirrorQuotas && 'quotas',
    settings.mirrorSchemas && 'schemas',
  ];
  return (
    <div className="columns">
      <Card title="Source">
        <Facts
          items={{
            Addresses: connection?.bootstrapServers.join(', '),
            'Cluster id': sourceClusterId,
            Encryption: connection?.tls === undefined ? 'none' : 'TLS',
            User: connection?.sasl && `${connection.sasl.username} (${connection.sasl.mechanism})`,
            Coordinator: coordinatorId === undefined ? undefined : <CoordinatorLink id={coordinatorId} />,
            'Last sync': formatTime(lastSyncTime),
          }}
        />
      </Card>
      <Card title="Settings">
        <Facts
          items={{
            Topics: selectorText(settings.topics),
            Groups: selectorText(settings.groups),
            'Also mirrors': extras.filter(Boolean).join(', ') || undefined,
            'Rate limit': rateLimit === 0n ? 'none' : `${formatByteRate(rateLimit)} per broker`,
            Since: settings.startTime && formatTime(settings.startTime),
            'Source truncation': settings.followTruncation === true ? 'is followed' : 'stops the partition',
            Compaction: settings.compactMirrors === true ? 'on' : 'off until a topic is writable',
          }}
        />
      </Card>
    </div>
  );
}
