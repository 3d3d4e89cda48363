import type { Topic } from '@milena/proto/admin/topic';
import { useState, type ReactNode } from 'react';
import { describeError } from '../../../api/describe-error';
import { useMay } from '../../../caller/caller';
import { ActionButton } from '../../../ui/action';
import { Checkbox, SearchField, Select } from '../../../ui/fields';
import { Empty, Notice } from '../../../ui/notices';
import { useUrlState } from '../../../ui/use-url-state';
import { DeleteRecordsForm, ProduceForm } from './record-forms';
import { recordQuery, type RecordFields, type RecordQuery } from './record-query';
import { ScannedRecords } from './scanned-records';
import { NO_CHOICE, type SerdeChoice } from './serde-choice';
import { SerdeFields } from './serde-fields';
import { TailedRecords } from './tailed-records';
import { TimeInput } from './time-input';

const POSITIONS = {
  newest: 'Newest',
  oldest: 'Oldest',
  offset: 'From offset',
  'before-offset': 'Before offset',
  time: 'From time',
  'before-time': 'Before time',
  live: 'Live tail',
};
const SCOPES = { text: 'Anywhere', key: 'In keys', value: 'In values', header: 'In headers' };
const FORMATS = { auto: 'auto', raw: 'raw', registry: 'registry', int32: 'int32', int64: 'int64', file: 'schema file' };
const HOUR_MS = 3_600_000;

/** The records of a topic, with the controls that select them. */
export function RecordBrowser({ topic }: { readonly topic: Topic }): ReactNode {
  const may = useMay();
  const { fields, position, search, schemas } = useRecordFields();
  const [reloads, setReloads] = useState(0);
  const reload = (): void => setReloads(reloads + 1);
  const name = topic.name.slice('topics/'.length);
  const mayRead = may('READ', 'TOPIC', name);
  const results = (): ReactNode => {
    let query: RecordQuery;
    try {
      query = recordQuery(topic, fields);
    } catch (error) {
      return <Notice tone="warning">{describeError(error).message}</Notice>;
    }
    const key = JSON.stringify(fields);
    if (fields.from === 'live') return <TailedRecords key={key} query={query} />;
    return <ScannedRecords key={key + reloads} query={query} onReload={reload} />;
  };
  return (
    <>
      <div className="toolbar record-controls">
        {mayRead && position}
        <div className="row topic-actions">
          <ActionButton label="Delete records" isAllowed={may('DELETE', 'TOPIC', name) && !topic.internal}>
            <DeleteRecordsForm topic={topic} onDone={reload} />
          </ActionButton>
          <ActionButton
            label="Produce"
            title="Produce a record"
            variant="primary"
            isAllowed={may('WRITE', 'TOPIC', name) && !topic.internal}
          >
            <ProduceForm topic={topic} onDone={reload} />
          </ActionButton>
        </div>
      </div>
      {mayRead && <div className="toolbar">{search}</div>}
      {mayRead && schemas}
      {mayRead ? results() : <Empty>You need READ on the topic to see its records.</Empty>}
    </>
  );
}

/** Returns the fields in the URL, and the rows of controls that change them. */
function useRecordFields(): { fields: RecordFields; position: ReactNode; search: ReactNode; schemas: ReactNode } {
  const [chosen, setFrom] = useUrlState('from', 'newest');
  const [offset, setOffset] = useUrlState('offset');
  const [time, setTime] = useUrlState('time');
  const [partition, setPartition] = useUrlState('partition');
  const [search, setSearch] = useUrlState('q');
  const [scope, setScope] = useUrlState('in', 'text');
  const [regex, setRegex] = useUrlState('regex');
  const [uncommitted, setUncommitted] = useUrlState('uncommitted');
  const keys = useDecoding('Key');
  const values = useDecoding('Value');
  // A search reads only forwards: from the oldest record, and up to any limit.
  const positions = Object.fromEntries(
    Object.entries(POSITIONS).filter(([each]) => search === '' || each !== 'newest'),
  );
  const from = Object.hasOwn(positions, chosen) ? chosen : 'oldest';
  const choose = (next: string): void => {
    if (next.endsWith('time') && time === '')
      setTime(new Date(Date.now() - HOUR_MS).toISOString().replace(/\.\d+/, ''));
    setFrom(next);
  };
  const isRegex = regex !== '';
  const isUncommitted = uncommitted !== '';
  return {
    fields: {
      from,
      offset,
      time,
      partition,
      search,
      scope,
      isRegex,
      isUncommitted,
      keys: keys.choice,
      values: values.choice,
    },
    schemas: (
      <>
        <div className="toolbar">
          {keys.select}
          {values.select}
        </div>
        {keys.details}
        {values.details}
      </>
    ),
    position: (
      <>
        <Select label="Start" isLabelHidden options={positions} value={from} onChange={choose} />
        {from.endsWith('offset') && <SearchField label="Offset" value={offset} onChange={setOffset} />}
        {from.endsWith('time') && <TimeInput label="Time" initial={time} onChange={setTime} />}
        <SearchField label="Partitions, e.g. 0, 2" value={partition} onChange={setPartition} />
      </>
    ),
    search: (
      <>
        <SearchField label="Search records (case-sensitive)" value={search} onChange={setSearch} />
        <Select<string> label="Where to search" isLabelHidden options={SCOPES} value={scope} onChange={setScope} />
        <Checkbox label="RE2 pattern" value={isRegex} onChange={(isOn) => setRegex(isOn ? 'true' : '')} />
        <Checkbox
          label="Read uncommitted"
          value={isUncommitted}
          onChange={(isOn) => setUncommitted(isOn ? 'true' : '')}
        />
      </>
    ),
  };
}

/** Returns how keys or values are decoded, with the controls that choose it. */
function useDecoding(part: 'Key' | 'Value'): { choice: SerdeChoice; select: ReactNode; details: ReactNode } {
  const [format, setFormat] = useUrlState(`${part.toLowerCase()}s`, 'auto');
  const [details, setDetails] = useState(NO_CHOICE);
  const choice = { ...details, format };
  const options = Object.fromEntries(Object.entries(FORMATS).map(([each, name]) => [each, `${part}s: ${name}`]));
  return {
    choice,
    select: (
      <Select
        label={`Decoding of ${part.toLowerCase()}s`}
        isLabelHidden
        options={options}
        value={format}
        onChange={setFormat}
      />
    ),
    details: <SerdeFields part={part} choice={choice} onChange={setDetails} />,
  };
}
