import type { MetadataLogRecord } from '@milena/proto/admin/metadata';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { formatTime } from '../../format/time';
import { LogPosition } from '../../history/log-position';
import { TraceLink } from '../../history/trace-link';
import { useMetadataRecords } from '../../history/use-metadata-records';
import { DataTable, type Column } from '../../ui/data-table';
import { Select } from '../../ui/fields';
import { useUrlState } from '../../ui/use-url-state';
import { AppliedField } from './applied-field';
import { HistoryView } from './history-view';
import { parseResource } from './parse-selection';
import './metadata.css';

const PAGE_SIZE = 50;

/** The choices of the type filter: a label, and the record types separated by spaces. */
const TYPE_FILTERS: Readonly<Record<string, readonly [label: string, types: string]>> = {
  '': ['All types', ''],
  topics: ['Topics', 'TopicRecord RemoveTopicRecord'],
  partitions: ['Partitions', 'PartitionRecord PartitionChangeRecord ClearElrRecord'],
  configs: ['Configs', 'ConfigRecord'],
  brokers: [
    'Brokers',
    'RegisterBrokerRecord UnregisterBrokerRecord BrokerRegistrationChangeRecord FenceBrokerRecord UnfenceBrokerRecord BrokerModeRecord',
  ],
  controllers: ['Controllers', 'leader-change voters RegisterControllerRecord UnregisterControllerRecord'],
  balances: ['Balances', 'BalanceRecord BalanceMoveRecord'],
  remote: [
    'Tiered storage',
    'RemoteLogRecord RemoteStorageRecord RemoteTombstoneRecord RemoveRemoteTombstoneRecord RestoreRecord',
  ],
  mirrors: ['Mirror topics', 'MirrorLinkRecord RemoveMirrorLinkRecord MirrorTopicRecord MirrorPartitionRecord'],
  features: ['Features', 'FeatureLevelRecord kraft-version'],
  users: ['Users', 'UserScramCredentialRecord RemoveUserScramCredentialRecord'],
  acls: ['ACLs', 'AccessControlEntryRecord RemoveAccessControlEntryRecord MirroredAclRecord'],
  quotas: ['Quotas', 'ClientQuotaRecord MirroredQuotaRecord'],
  producers: ['Producer ids', 'ProducerIdsRecord'],
  znodes: ['Znodes', 'ZnodeTransactionRecord ZnodeRecord'],
  sessions: ['ZooKeeper sessions', 'ZookeeperSessionRecord EndZookeeperSessionRecord'],
  migration: ['Migration', 'ZkMigrationStateRecord'],
};
const TYPE_LABELS = Object.fromEntries(Object.entries(TYPE_FILTERS).map(([key, [label]]) => [key, label]));

const COLUMNS: readonly Column<MetadataLogRecord>[] = [
  {
    title: 'Offset',
    kind: 'number',
    cell: ({ offset }) => <Link href={`/metadata/records/${offset}`}>{`${offset}`}</Link>,
  },
  { title: 'Time', cell: ({ time }) => <span className="metadata-time muted">{formatTime(time, 'ms')}</span> },
  {
    title: 'Change',
    kind: 'text',
    cell: ({ summary, type }) => (
      <>
        {summary} <span className="metadata-type muted">{type}</span>
      </>
    ),
  },
  { title: 'Trace', kind: 'actions', cell: ({ traceId }) => <TraceLink traceId={traceId} /> },
  {
    title: 'State',
    kind: 'actions',
    cell: ({ offset }) => (
      <Link href={`/metadata/state?at=${offset}`} aria-label={`State at ${offset}`}>
        State
      </Link>
    ),
  },
];

/** The records of the metadata log, newest first, as they are committed. */
export function LogView(): ReactNode {
  const [type, setType] = useUrlState('type');
  const [resource, setResource] = useUrlState('resource');
  const position = useUrlState('before');
  const [before, setBefore] = position;
  const types = TYPE_FILTERS[type]?.[1]?.match(/\S+/g) ?? [];
  const log = useMetadataRecords({
    types,
    pinnedTypes: [],
    resource: parseResource(resource),
    pageSize: PAGE_SIZE,
    before,
  });
  const fromNewest = (set: (value: string) => void) => (value: string) => {
    setBefore('');
    set(value);
  };
  return (
    <>
      <div className="toolbar metadata-toolbar">
        <AppliedField
          label="Resource"
          placeholder="A topic, brokers/1 or /znode/path"
          value={resource}
          onChange={fromNewest(setResource)}
        />
        <Select label="Type" options={TYPE_LABELS} value={type} onChange={fromNewest(setType)} />
        <LogPosition log={log} before={position} />
      </div>
      <HistoryView query={log.query}>
        {({ firstRetainedOffset }) => (
          <>
            <DataTable
              label="Metadata records"
              columns={COLUMNS}
              rows={log.records}
              rowKey={({ offset }) => `${offset}`}
              empty={
                log.older === undefined
                  ? 'No retained record matches.'
                  : 'No record in this part of the log matches. “Older” searches further back.'
              }
            />
            <p className="muted">The controllers retain the log from offset {`${firstRetainedOffset}`} on.</p>
          </>
        )}
      </HistoryView>
    </>
  );
}
