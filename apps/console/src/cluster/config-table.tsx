import { unitOfKey } from '@milena/model/quantity';
import { BrokerService } from '@milena/proto/admin/broker';
import { ConfigSource, type ConfigEntry } from '@milena/proto/admin/config';
import { GroupService } from '@milena/proto/admin/group';
import { TopicService, type TopicConfig } from '@milena/proto/admin/topic';
import { useState, type ReactNode } from 'react';
import { filterLiteral } from '../api/filter-literal';
import { isSecretName } from '../api/grpcurl-command';
import { usePagedList } from '../api/use-paged-list';
import { configHint, configText, describeTyped, parseConfigValue } from '../format/config-value';
import { useMay } from '../caller/caller';
import type { ResourceType } from '../caller/permissions';
import { ActionButton, ActionForm } from '../ui/action';
import { DataTable, type Column } from '../ui/data-table';
import { Checkbox, SearchField, TextField } from '../ui/fields';
import { Badge, Empty, Notice } from '../ui/notices';
import { Prose } from '../ui/prose';
import { QueryView } from '../ui/query-view';
import { useUrlState } from '../ui/use-url-state';
import { WhyButton } from './why-button';

/** The methods of one kind of resource. Their requests have the same fields. */
interface Kind {
  readonly acl: ResourceType;
  readonly list:
    | typeof TopicService.method.listTopicConfigs
    | typeof GroupService.method.listGroupConfigs
    | typeof BrokerService.method.listBrokerConfigs;
  readonly update:
    | typeof TopicService.method.updateTopicConfigs
    | typeof GroupService.method.updateGroupConfigs
    | typeof BrokerService.method.updateBrokerConfigs;
}

const KINDS: Readonly<Record<'topics' | 'groups' | 'brokers', Kind>> = {
  topics: { acl: 'TOPIC', list: TopicService.method.listTopicConfigs, update: TopicService.method.updateTopicConfigs },
  groups: { acl: 'GROUP', list: GroupService.method.listGroupConfigs, update: GroupService.method.updateGroupConfigs },
  brokers: {
    acl: 'CLUSTER',
    list: BrokerService.method.listBrokerConfigs,
    update: BrokerService.method.updateBrokerConfigs,
  },
};

/** The configs of topics and brokers that decide which records are deleted. */
const RETENTION_KEY = /^(log\.)?(retention\.(ms|bytes)|cleanup\.policy)$/;

interface ConfigTableProps {
  readonly kind: keyof typeof KINDS;
  /** The topic name, the group id, or the broker id or `default`. */
  readonly id: string;
}

/** The effective configs of a topic, a group or a broker, with buttons to change, reset and explain each. */
export function ConfigTable({ kind, id }: ConfigTableProps): ReactNode {
  const may = useMay();
  const [search, setSearch] = useUrlState('config');
  const [changed, setChanged] = useUrlState('changed');
  const { acl, list } = KINDS[kind];
  const filter = [search && `key = ${filterLiteral(`*${search.trim()}*`)}`, changed && 'source != default'];
  const enabled = may('DESCRIBE_CONFIGS', acl, id);
  const { query, paging } = usePagedList<Kind['list']['input'], Kind['list']['output']>(
    list,
    { parent: `${kind}/${id}`, filter: filter.filter(Boolean).join(' AND ') },
    { enabled },
  );
  if (!enabled) return <Empty>You need DESCRIBE_CONFIGS on the {acl.toLowerCase()} to see these configs.</Empty>;
  const isAllowed = may('ALTER_CONFIGS', acl, id);
  return (
    <div className="stack">
      <div className="toolbar">
        <SearchField label="Search configs" value={search} onChange={setSearch} />
        <Checkbox label="Hide defaults" value={changed !== ''} onChange={(isOn) => setChanged(isOn ? 'true' : '')} />
        {/* The defaults of all brokers list only the configs that are set. */}
        <ActionButton label="Add config" isAllowed={isAllowed && isClusterDefault({ kind, id })}>
          <SetConfigForm kind={kind} id={id} />
        </ActionButton>
      </div>
      <QueryView query={query}>
        {({ configs }) => (
          <DataTable
            label="Configs"
            columns={columns({ kind, id }, isAllowed)}
            rows={configs.map((config) => configRow(config, { kind, id }))}
            rowKey={({ key }) => key}
            empty={search === '' ? 'Every config has its default value.' : 'No config matches the search.'}
            paging={paging}
          />
        )}
      </QueryView>
    </div>
  );
}

const isClusterDefault = ({ kind, id }: ConfigTableProps): boolean => kind === 'brokers' && id === 'default';

interface ConfigRow extends Pick<ConfigEntry, 'key' | 'value' | 'readOnly' | 'sensitive' | 'documentation'> {
  readonly source: string;
  /** Whether the value is set on this resource, and so can be reset. */
  readonly isOverride: boolean;
  readonly accepts?: string;
}

function configRow(config: ConfigEntry | TopicConfig, target: ConfigTableProps): ConfigRow {
  const brokers = isClusterDefault(target) ? ConfigSource.CLUSTER : ConfigSource.BROKER;
  const isOverride = config.source === { topics: ConfigSource.TOPIC, groups: ConfigSource.GROUP, brokers }[target.kind];
  return { readOnly: false, sensitive: false, ...config, source: ConfigSource[config.source], isOverride };
}

function columns(target: ConfigTableProps, isAllowed: boolean): readonly Column<ConfigRow>[] {
  const { kind, id } = target;
  const actions = (config: ConfigRow): ReactNode => {
    const { key, isOverride, readOnly, source } = config;
    const button = (label: string) =>
      ({ label, title: `${label} ${key}`, 'aria-label': `${label} ${key}`, variant: 'quiet' }) as const;
    const owner = source === 'CLUSTER' ? 'brokers/default' : `${kind}/${id}`;
    return (
      <>
        {kind !== 'groups' && (isOverride || source === 'CLUSTER') && (
          <WhyButton resource={`${owner}/configs/${key}`} />
        )}
        <ActionButton {...button('Reset')} isAllowed={isAllowed && isOverride}>
          <ConfigForm {...target} configKey={key}>
            <p>The value that is set here is removed, and the inherited value applies again.</p>
          </ConfigForm>
        </ActionButton>
        <ActionButton {...button('Edit')} isAllowed={isAllowed && !readOnly}>
          <SetConfigForm {...target} config={config} />
        </ActionButton>
      </>
    );
  };
  return [
    { title: 'Config', kind: 'text', cell: ({ key, documentation }) => <code title={documentation}>{key}</code> },
    { title: 'Value', kind: 'text', cell: valueCell },
    {
      title: 'Source',
      cell: ({ source, isOverride }) =>
        source === 'DEFAULT' ? (
          <span className="muted">default</span>
        ) : (
          <Badge tone={isOverride ? 'info' : 'neutral'}>{source.toLowerCase()}</Badge>
        ),
    },
    { title: 'Actions', kind: 'actions', cell: actions },
  ];
}

function valueCell({ key, value, sensitive }: ConfigRow): ReactNode {
  if (value === undefined) return <span className="muted">{sensitive ? 'hidden' : 'not set'}</span>;
  if (value === '') return <span className="muted">empty</span>;
  const hint = configHint(key, value);
  return (
    <>
      <code title={value}>{configText(key, value)}</code> {hint !== '' && <span className="muted">({hint})</span>}
    </>
  );
}

function SetConfigForm({ kind, id, config }: ConfigTableProps & { readonly config?: ConfigRow }): ReactNode {
  const [key, setKey] = useState(config?.key ?? '');
  const [value, setValue] = useState(configText(key, config?.value ?? ''));
  return (
    <ConfigForm kind={kind} id={id} configKey={key.trim()} value={value}>
      {config === undefined && <TextField label="Config" value={key} onChange={setKey} isRequired autoFocus />}
      {config?.documentation && (
        <p className="muted">
          <Prose text={config.documentation} />
        </p>
      )}
      <TextField
        label="Value"
        type={config?.sensitive || isSecretName(key.trim()) ? 'password' : 'text'}
        description={[
          describeTyped(key.trim(), value),
          config?.accepts && `Accepts ${config.accepts}${unitOfKey(key) ? ', or a value with a unit' : ''}`,
        ]
          .filter(Boolean)
          .join(' · ')}
        value={value}
        onChange={setValue}
        autoFocus={config !== undefined}
      />
    </ConfigForm>
  );
}

interface ConfigFormProps extends ConfigTableProps {
  readonly configKey: string;
  /** The new value; undefined resets the config. */
  readonly value?: string;
  readonly children: ReactNode;
}

function ConfigForm({ kind, id, configKey, value, children }: ConfigFormProps): ReactNode {
  const change = () =>
    value === undefined ? { delete: [configKey] } : { set: { [configKey]: parseConfigValue(configKey, value) } };
  const mayDeleteRecords = RETENTION_KEY.test(configKey);
  return (
    <ActionForm<Kind['update']['input'], Kind['update']['output']>
      method={KINDS[kind].update}
      request={() => ({ name: `${kind}/${id}`, ...change() })}
      submitLabel={value === undefined ? 'Reset' : 'Save'}
      {...(mayDeleteRecords && { confirmName: kind === 'topics' ? id : configKey })}
    >
      {children}
      {mayDeleteRecords && (
        <Notice tone="warning">Brokers delete the records that the new value does not retain.</Notice>
      )}
    </ActionForm>
  );
}
