import type { KeyTable } from '../key-definition';

/** Configs of a client metrics subscription (config resource type CLIENT_METRICS, KIP-714). */
export const CLIENT_METRICS_KEYS = {
  'interval.ms': {
    type: 'int',
    default: '300000',
    min: 100,
    max: 3600000,
    unit: 'milliseconds',
    scope: 'client metrics',
    update: 'cluster-wide',
    doc: 'Interval in milliseconds at which the clients that match this subscription push their metrics to a broker.',
  },
  match: {
    type: 'list',
    default: '',
    scope: 'client metrics',
    update: 'cluster-wide',
    doc: 'Selects the clients that this metrics subscription applies to, as a list of attribute=regex items such as `client_id=a.*`. Each regular expression must match the entire attribute value. An empty list selects all clients.',
  },
  metrics: {
    type: 'list',
    default: '',
    scope: 'client metrics',
    update: 'cluster-wide',
    doc: 'Name prefixes of the client metrics that this subscription collects. `*` collects all metrics.',
  },
} as const satisfies KeyTable;
