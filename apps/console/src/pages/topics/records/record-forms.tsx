import type { MessageInitShape } from '@bufbuild/protobuf';
import { RecordService, type DeleteRecordsRequest, type RecordSchema } from '@milena/proto/admin/record';
import type { Topic } from '@milena/proto/admin/topic';
import { useState, type ReactNode } from 'react';
import { parseInt32, parseInt64, plural } from '../../../format/numbers';
import { parsePartitions } from '../../../format/partitions';
import { parseTime } from '../../../format/time';
import { ActionForm } from '../../../ui/action';
import { Select, TextField } from '../../../ui/fields';
import { Notice } from '../../../ui/notices';
import { TimeField } from '../../../ui/time-field';
import { parseAssignments } from '../../../format/parse-assignments';
import { parseBase64 } from './parse-base64';
import { NO_CHOICE, serdesOf } from './serde-choice';
import { SerdeFields } from './serde-fields';

const KEY_FORMATS = {
  text: 'Text',
  base64: 'Base64',
  subject: 'JSON by subject',
  file: 'JSON by schema file',
  int32: 'int32',
  int64: 'int64',
};
const VALUE_FORMATS = { ...KEY_FORMATS, null: 'Null (tombstone)' };
const RANGES = { time: 'Records before a time', offset: 'Records before an offset', all: 'All records' };

interface RecordFormProps {
  readonly topic: Topic;
  readonly onDone: () => void;
}

export function ProduceForm({ topic, onDone }: RecordFormProps): ReactNode {
  const [key, setKey] = useState('');
  const name = topic.name.slice('topics/'.length);
  const [keys, setKeys] = useState({ ...NO_CHOICE, format: 'text', subject: `${name}-key` });
  const [value, setValue] = useState('');
  const [values, setValues] = useState({ ...NO_CHOICE, format: 'text', subject: `${name}-value` });
  const keyFormat = keys.format;
  const valueFormat = values.format;
  const [headers, setHeaders] = useState('');
  const [partition, setPartition] = useState('');
  const record = (): MessageInitShape<typeof RecordSchema> => ({
    ...(partition !== '' && { partitionIndex: parseInt32('The partition', partition) }),
    ...(keyFormat !== 'base64' && key !== '' && { keyData: { case: 'key', value: key } }),
    ...(keyFormat === 'base64' && { keyData: { case: 'keyBytes', value: parseBase64('The key', key) } }),
    ...(valueFormat !== 'base64' && valueFormat !== 'null' && { valueData: { case: 'value', value } }),
    ...(valueFormat === 'base64' && { valueData: { case: 'valueBytes', value: parseBase64('The value', value) } }),
    headers: parseAssignments(headers).map(([name, text]) => ({
      key: name,
      ...(text !== undefined && { valueData: { case: 'value', value: text } }),
    })),
  });
  return (
    <ActionForm
      method={RecordService.method.produceRecords}
      request={() => ({ parent: topic.name, records: [record()], ...serdesOf(keys, values) })}
      submitLabel="Produce"
      onDone={onDone}
      renderResult={({ results: [result] }) => (
        <Notice tone="success">{`The record is in partition ${result?.partitionIndex} at offset ${result?.offset}.`}</Notice>
      )}
    >
      <TextField
        label="Key"
        placeholder={keyFormat === 'base64' ? '' : 'null'}
        value={key}
        onChange={setKey}
        autoFocus
      />
      <TextField label="Value" rows={6} value={value} onChange={setValue} isDisabled={valueFormat === 'null'} />
      <div className="columns">
        <Select<string>
          label="Key format"
          options={KEY_FORMATS}
          value={keyFormat}
          onChange={(format) => setKeys({ ...keys, format })}
        />
        <Select<string>
          label="Value format"
          options={VALUE_FORMATS}
          value={valueFormat}
          onChange={(format) => setValues({ ...values, format })}
        />
        <TextField label="Partition" placeholder="By key" value={partition} onChange={setPartition} />
      </div>
      <SerdeFields part="Key" choice={keys} onChange={setKeys} />
      <SerdeFields part="Value" choice={values} onChange={setValues} />
      <TextField
        label="Headers"
        description="One name=value per line."
        rows={2}
        value={headers}
        onChange={setHeaders}
      />
    </ActionForm>
  );
}

export function DeleteRecordsForm({ topic, onDone }: RecordFormProps): ReactNode {
  const [kind, setKind] = useState<keyof typeof RANGES>('time');
  const [time, setTime] = useState('');
  const [offset, setOffset] = useState('');
  const [partitions, setPartitions] = useState('');
  const range = (): DeleteRecordsRequest['range'] => {
    if (kind === 'all') return { case: 'all', value: true };
    if (kind === 'time') return { case: 'beforeTime', value: parseTime(time) };
    return { case: 'beforeOffset', value: parseInt64('The offset', offset) };
  };
  return (
    <ActionForm
      method={RecordService.method.deleteRecords}
      request={() => ({
        parent: topic.name,
        partitionIndexes: parsePartitions(partitions, topic.partitionCount),
        range: range(),
      })}
      submitLabel="Delete"
      confirmName={topic.name.slice('topics/'.length)}
      onDone={onDone}
      renderResult={(response) => {
        const offsets = response.partitions.reduce(
          (sum, { logStartOffset = 0n, previousLogStartOffset = 0n }) => sum + logStartOffset - previousLogStartOffset,
          0n,
        );
        return (
          <Notice tone="success">The log start offsets have advanced by {plural(offsets, 'offset')} in total.</Notice>
        );
      }}
    >
      <p>The oldest records of the partitions are deleted. This cannot be undone.</p>
      <div className="columns">
        <Select label="What to delete" options={RANGES} value={kind} onChange={setKind} />
        {kind === 'time' && <TimeField value={time} onChange={setTime} />}
        {kind === 'offset' && <TextField label="Offset" value={offset} onChange={setOffset} isRequired />}
      </div>
      <TextField
        label="Partitions"
        placeholder={kind === 'offset' ? '' : 'All'}
        description="Separate partitions with commas."
        value={partitions}
        onChange={setPartitions}
        isRequired={kind === 'offset'}
      />
    </ActionForm>
  );
}
