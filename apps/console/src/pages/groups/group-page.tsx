import { useQuery } from '@connectrpc/connect-query';
import { GroupService, type Group } from '@milena/proto/admin/group';
import type { ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { Route, useLocation } from 'wouter';
import { useMay } from '../../caller/caller';
import { TimeChart } from '../../charts/time-chart';
import { useSamples } from '../../charts/use-samples';
import { ConfigTable } from '../../cluster/config-table';
import { GroupStateBadge, groupTypeName } from '../../cluster/group-state';
import { CoordinatorLink } from '../../cluster/links';
import { topicOf } from '../../cluster/topic-of';
import { formatCount, plural } from '../../format/numbers';
import { ActionButton, ActionForm } from '../../ui/action';
import { Stats } from '../../ui/facts';
import { Empty } from '../../ui/notices';
import { Card, Page, Tabs } from '../../ui/page';
import { QueryView } from '../../ui/query-view';
import { lagSample, sumLag } from './group-lag';
import { GroupMembers } from './group-members';
import { GroupOffsets } from './group-offsets';
import { DeleteOffsetsForm, MembersNotice, ResetOffsetsForm } from './offset-forms';

/** The largest page of ListGroupOffsets. The lag of a larger group is summed over the partitions that lag most. */
const SUMMED_MAX = 1_000;

export function GroupPage({ id }: { readonly id: string }): ReactNode {
  const may = useMay();
  const name = `groups/${id}`;
  const enabled = may('DESCRIBE', 'GROUP', id);
  const query = useQuery(GroupService.method.getGroup, { name }, { enabled });
  const group = query.isError ? undefined : query.data?.group;
  const lagRequest = { parent: name, pageSize: SUMMED_MAX, orderBy: 'lag desc' };
  const lagQuery = useQuery(GroupService.method.listGroupOffsets, lagRequest, { enabled: group !== undefined });
  const lag = lagQuery.data && sumLag(lagQuery.data.offsets);
  const samples = useSamples(lagQuery.dataUpdatedAt, lag && lagSample(lag));
  const topics = [...(lag?.byTopic.keys() ?? [])].map(topicOf);
  const isPartial = Boolean(lagQuery.data?.nextPageToken);
  const total = lagQuery.isError ? undefined : lag?.total;
  const search = new URLSearchParams({ id });
  const content = (shown: Group): ReactNode => (
    <>
      <Stats
        items={{
          State: <GroupStateBadge state={shown.state} />,
          Type: groupTypeName(shown.type),
          Members: formatCount(shown.members.length),
          Lag: `${isPartial && total !== undefined ? '≥ ' : ''}${formatCount(total)}`,
          Coordinator: <CoordinatorLink id={shown.coordinatorId} />,
        }}
      />
      <Tabs
        links={{
          Offsets: `/groups/offsets?${search}`,
          Members: `/groups/members?${search}`,
          Configs: `/groups/configs?${search}`,
        }}
      />
      <Route path="/groups/offsets">
        {topics.length > 0 && (
          <Card
            title="Lag over time"
            description={`Sampled since you opened this group${isPartial ? `, in the ${plural(SUMMED_MAX, 'partition')} that lag most` : ''}.`}
          >
            <TimeChart
              label="Lag over time"
              format={(count) => (Number.isInteger(count) ? formatCount(count) : '')}
              {...samples}
            />
          </Card>
        )}
        <GroupOffsets group={shown} topics={topics} />
      </Route>
      <Route path="/groups/members">
        <GroupMembers group={shown} />
      </Route>
      <Route path="/groups/configs">
        <ConfigTable kind="groups" id={id} />
      </Route>
    </>
  );
  const lastGroup = query.data?.group;
  return (
    <Page
      title={id}
      parent={{ label: 'Groups', href: '/groups' }}
      actions={lastGroup && !lagQuery.isPending && <GroupActions group={lastGroup} topics={topics} />}
    >
      {enabled ? (
        <QueryView query={query}>{(response) => response.group && content(response.group)}</QueryView>
      ) : (
        <Empty>You need DESCRIBE on this group to see it.</Empty>
      )}
    </Page>
  );
}

function GroupActions({ group, topics }: { readonly group: Group; readonly topics: readonly string[] }): ReactNode {
  const may = useMay();
  const [, navigate] = useLocation();
  const { name, groupId } = group;
  const mayDelete = may('DELETE', 'GROUP', groupId);
  return (
    <>
      <ActionButton label="Reset offsets" variant="primary" isWide isAllowed={may('READ', 'GROUP', groupId)}>
        <ResetOffsetsForm group={group} topics={topics} />
      </ActionButton>
      <ActionButton label="Delete offsets" isAllowed={mayDelete && topics.length > 0}>
        <DeleteOffsetsForm group={group} topics={topics} />
      </ActionButton>
      <ActionButton label="Delete group" variant="danger" isAllowed={mayDelete}>
        <ActionForm
          method={GroupService.method.deleteGroup}
          request={() => ({ name })}
          submitLabel="Delete group"
          confirmName={groupId}
          isDisabled={group.members.length > 0}
          // The page must be gone before the queries are refreshed, or it would query the deleted group.
          onDone={() => flushSync(() => navigate('/groups'))}
        >
          <MembersNotice group={group} />
          <p>The group and all its offsets are deleted. Its consumers then start as those of a new group do.</p>
        </ActionForm>
      </ActionButton>
    </>
  );
}
