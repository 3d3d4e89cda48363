import { unitOfKey, withoutUnit } from '@milena/model/quantity';
import { QuotaService } from '@milena/proto/admin/quota';
import { useState, type ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { usePagedList } from '../../api/use-paged-list';
import { useMay } from '../../caller/caller';
import { configText } from '../../format/config-value';
import { ActionButton, ActionForm } from '../../ui/action';
import type { Column } from '../../ui/data-table';
import { SearchField, Select, TextField } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { useUrlState } from '../../ui/use-url-state';
import { describeEntity, describeLimit, QUOTA_UNITS, type EntityFields } from './quota-text';

const KINDS = { user: 'A user', client: 'A client id', both: 'A user with a client id', ip: 'An IP address' };
const IP_KEY = 'connection_creation_rate';

/** One limit of an entity. */
interface Limit {
  readonly entity: EntityFields;
  readonly key: string;
  readonly value: number;
}

const COLUMNS: readonly Column<Limit>[] = [
  { title: 'Applies to', kind: 'text', cell: ({ entity }) => describeEntity(entity) },
  { title: 'Quota', cell: ({ key }) => <code>{key}</code> },
  {
    title: 'Limit per broker',
    kind: 'number',
    cell: ({ key, value }) => <span title={`${value}`}>{describeLimit(key, value)}</span>,
  },
  { title: 'Actions', kind: 'actions', cell: (limit) => <LimitActions limit={limit} /> },
];

/** The client quotas (KIP-546), one row per limit. */
export function Quotas(): ReactNode {
  const may = useMay();
  const [search, setSearch] = useUrlState('search');
  const filter =
    search && ['user', 'client_id', 'ip'].map((field) => `${field} = ${filterLiteral(`*${search}*`)}`).join(' OR ');
  const list = usePagedList(QuotaService.method.listQuotas, { filter });
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search users, client ids and IPs" value={search} onChange={setSearch} />
        <ActionButton label="Set quota" variant="primary" isAllowed={may('ALTER_CONFIGS', 'CLUSTER')}>
          <NewLimitForm />
        </ActionButton>
      </div>
      <ListTable
        list={list}
        label="Quotas"
        columns={COLUMNS}
        rows={({ quotas }) =>
          quotas.flatMap(({ entity = {}, limits }) =>
            Object.entries(limits)
              .sort()
              .map(([key, value]) => ({ entity, key, value })),
          )
        }
        rowKey={({ entity, key }) => JSON.stringify([entity, key])}
        empty={search === '' ? 'The cluster has no client quotas.' : 'No quota matches the search.'}
      />
    </>
  );
}

function LimitActions({ limit: { entity, key, value } }: { readonly limit: Limit }): ReactNode {
  const isAllowed = useMay()('ALTER_CONFIGS', 'CLUSTER');
  const subject = (
    <p>
      <code>{key}</code> of {describeEntity(entity)} is {describeLimit(key, value)}.
    </p>
  );
  return (
    <>
      <ActionButton label="Edit" title="Edit quota" variant="quiet" isAllowed={isAllowed}>
        <LimitForm entity={entity} quotaKey={key} initial={configText(key, `${value}`)}>
          {subject}
        </LimitForm>
      </ActionButton>
      <ActionButton label="Delete" title="Delete quota" variant="quiet" isAllowed={isAllowed}>
        <ActionForm
          method={QuotaService.method.deleteQuota}
          request={() => ({ entity, keys: [key] })}
          submitLabel="Delete quota"
          confirmName={[entity.user, entity.clientId, entity.ip].find(Boolean) ?? 'default'}
        >
          {subject}
        </ActionForm>
      </ActionButton>
    </>
  );
}

function NewLimitForm(): ReactNode {
  const [kind, setKind] = useState<keyof typeof KINDS>('user');
  const [names, setNames] = useState({ user: '', clientId: '', ip: '' });
  const [chosenKey, setKey] = useState('producer_byte_rate');
  const hasUser = kind === 'user' || kind === 'both';
  const hasClient = kind === 'client' || kind === 'both';
  const hasIp = kind === 'ip';
  const user = names.user.trim();
  const clientId = names.clientId.trim();
  const ip = names.ip.trim();
  const entity = {
    ...(hasUser && { user, defaultUser: user === '' }),
    ...(hasClient && { clientId, defaultClientId: clientId === '' }),
    ...(hasIp && { ip, defaultIp: ip === '' }),
  };
  const keys = Object.keys(QUOTA_UNITS).filter((each) => (each === IP_KEY) === hasIp);
  const key = hasIp ? IP_KEY : chosenKey;
  const field = (name: keyof typeof names, label: string): ReactNode => (
    <TextField
      label={label}
      placeholder="Default"
      description="Empty sets the default for all that have no quota of their own."
      value={names[name]}
      onChange={(value) => setNames({ ...names, [name]: value })}
    />
  );
  return (
    <LimitForm entity={entity} quotaKey={key} initial="">
      <Select label="Applies to" options={KINDS} value={kind} onChange={setKind} />
      {hasUser && field('user', 'User name')}
      {hasClient && field('clientId', 'Client id')}
      {hasIp && field('ip', 'IP address')}
      <Select
        label="Quota"
        options={Object.fromEntries(keys.map((each) => [each, each]))}
        value={key}
        onChange={setKey}
      />
    </LimitForm>
  );
}

interface LimitFormProps {
  readonly entity: EntityFields;
  readonly quotaKey: string;
  readonly initial: string;
  readonly children: ReactNode;
}

function LimitForm({ entity, quotaKey, initial, children }: LimitFormProps): ReactNode {
  const [text, setText] = useState(initial);
  const plain = withoutUnit(quotaKey, text);
  const limit = 'error' in plain ? NaN : Number(plain.value);
  const isValid = limit > 0 && Number.isFinite(limit);
  const request = () => {
    if (!isValid) throw new Error('error' in plain ? `${plain.error}.` : 'Limit must be a positive number.');
    return { entity, limits: { [quotaKey]: limit } };
  };
  return (
    <ActionForm method={QuotaService.method.setQuota} request={request} submitLabel="Set quota">
      {children}
      <TextField
        label={unitOfKey(quotaKey) ? 'Limit, such as 10 MiB/s' : `Limit in ${QUOTA_UNITS[quotaKey] ?? 'units'}`}
        description={
          isValid
            ? `${describeLimit(quotaKey, limit)} on each broker, for ${describeEntity(entity)}.`
            : 'Each broker enforces the limit separately.'
        }
        value={text}
        onChange={setText}
        isRequired
      />
    </ActionForm>
  );
}
