import { useTransport } from '@connectrpc/connect-query';
import { type Group, type GroupOffset, GroupService, GroupType } from '@milena/proto/admin/group';
import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { topicOf } from '../../cluster/topic-of';
import { plural } from '../../format/numbers';
import { parsePartitions } from '../../format/partitions';
import { formatLocalTime } from '../../format/time';
import { ActionForm } from '../../ui/action';
import { Button } from '../../ui/button';
import { Select, TextField } from '../../ui/fields';
import { ErrorNotice, Notice } from '../../ui/notices';
import { TimeField } from '../../ui/time-field';
import { previewReset, ResetPreview } from './reset-preview';
import { resetRequest, type ResetFields } from './reset-request';

const TARGETS = {
  earliest: 'Earliest offset',
  latest: 'Latest offset',
  time: 'A time',
  offset: 'An offset',
  shift: 'Shift by',
};
const VALUE_FIELDS: Partial<Record<ResetFields['target'], { label: string; description: string }>> = {
  offset: { label: 'Offset', description: 'Limited to the range of each log.' },
  shift: { label: 'Shift', description: 'A negative number reads records again.' },
};

export interface OffsetFormProps {
  readonly group: Group;
  /** The topics in which the group has offsets. */
  readonly topics: readonly string[];
}

/** Explains that an action needs a group without members, if it has some. */
export function MembersNotice({ group: { members } }: { readonly group: Group }): ReactNode {
  return (
    members.length > 0 && (
      <Notice tone="warning">The group has {plural(members.length, 'member')}. Stop its consumers first.</Notice>
    )
  );
}

const optionsOf = (topics: readonly string[]) => Object.fromEntries(topics.map((topic) => [topic, topic]));

/** Resets offsets, but only after a preview of exactly these fields. `offset` selects one partition at first. */
export function ResetOffsetsForm({
  group,
  topics,
  offset,
}: OffsetFormProps & { readonly offset?: GroupOffset }): ReactNode {
  const transport = useTransport();
  const [fields, setFields] = useState<ResetFields>({
    topic: topicOf(offset?.topic ?? ''),
    partitions: `${offset?.partitionIndex ?? ''}`,
    target: 'earliest',
    value: '',
  });
  const set = (changes: Partial<ResetFields>): void => setFields({ ...fields, ...changes });
  const preview = useMutation({ mutationFn: (given: ResetFields) => previewReset(transport, group.name, given) });
  const current = preview.variables === fields ? preview : undefined;
  const defaults: Partial<Record<string, string>> = {
    time: formatLocalTime(Date.now()).slice(0, -':ss'.length),
    offset: `${offset?.committedOffset ?? ''}`,
  };
  const topicField = {
    label: 'Topic',
    value: fields.topic,
    onChange: (topic: string) => set({ topic, partitions: '' }),
  };
  const offered = offset ? [...topics, topicOf(offset.topic)] : topics;
  const hasMembers = group.members.length > 0;
  return (
    <ActionForm
      method={GroupService.method.resetGroupOffsets}
      request={() => resetRequest(group.name, fields)}
      submitLabel="Reset offsets"
      confirmName={group.groupId}
      isDisabled={hasMembers || current?.data === undefined}
    >
      <MembersNotice group={group} />
      <div className="columns">
        {topics.length === 0 ? (
          <TextField {...topicField} />
        ) : (
          <Select {...topicField} options={{ '': 'All topics of the group', ...optionsOf(offered) }} />
        )}
        <PartitionsField
          value={fields.partitions}
          onChange={(partitions) => set({ partitions })}
          isDisabled={fields.topic === ''}
        />
      </div>
      <div className="columns">
        <Select
          label="Reset to"
          options={TARGETS}
          value={fields.target}
          onChange={(target) => set({ target, value: defaults[target] ?? '' })}
        />
        <TargetField target={fields.target} value={fields.value} onChange={(value) => set({ value })} />
      </div>
      <div className="row">
        <Button isDisabled={hasMembers} isPending={current?.isPending ?? false} onPress={() => preview.mutate(fields)}>
          Preview
        </Button>
        <span className="muted">The reset needs a preview, which changes nothing.</span>
      </div>
      <ErrorNotice error={current?.error} />
      {current?.data && <ResetPreview {...current.data} />}
    </ActionForm>
  );
}

export function DeleteOffsetsForm({ group, topics }: OffsetFormProps): ReactNode {
  const [topic, setTopic] = useState(topics[0] ?? '');
  const [partitions, setPartitions] = useState('');
  const isShare = group.type === GroupType.SHARE;
  const isInUse = group.members.some(({ subscribedTopics }) => isShare || subscribedTopics.includes(`topics/${topic}`));
  return (
    <ActionForm
      method={GroupService.method.deleteGroupOffsets}
      request={() => ({ name: group.name, topic: `topics/${topic}`, partitionIndexes: parsePartitions(partitions) })}
      submitLabel="Delete offsets"
      confirmName={group.groupId}
      isDisabled={isInUse}
    >
      {isInUse && <MembersNotice group={group} />}
      <p>
        The group loses its position in these partitions. Its consumers then start there as those of a new group do.
      </p>
      <div className="columns">
        <Select label="Topic" options={optionsOf(topics)} value={topic} onChange={setTopic} />
        {!isShare && <PartitionsField value={partitions} onChange={setPartitions} />}
      </div>
    </ActionForm>
  );
}

function TargetField({ target, ...field }: Pick<ResetFields, 'target'> & Parameters<typeof TimeField>[0]): ReactNode {
  if (target === 'time') return <TimeField {...field} />;
  const labels = VALUE_FIELDS[target];
  return labels ? <TextField {...labels} {...field} /> : <div />;
}

function PartitionsField(props: Omit<Parameters<typeof TextField>[0], 'label'>): ReactNode {
  return <TextField label="Partitions" placeholder="All, or a list such as 0, 3" {...props} />;
}
