import type { KeyTable } from '../key-definition';

const OWN = {
  scope: 'broker',
  update: 'read-only',
  type: 'int',
  differs: 'Not a Kafka config. Kafka has no mirror topics.',
} as const;

/** How the leader of a mirror partition fetches from the source cluster. */
export const MIRROR_FETCHER_KEYS = {
  'mirror.link.encryption.key': {
    ...OWN,
    type: 'password',
    sensitive: true,
    doc: 'Secret with which brokers encrypt the passwords and private keys of mirror links in the metadata log. A link that has one needs the same value on all brokers. Give it to no other node.',
  },
  'mirror.fetch.max.bytes': {
    ...OWN,
    default: '33554432',
    min: 1024,
    max: 104_857_600,
    unit: 'bytes',
    doc: 'Bytes that a broker requests at a time through one mirror link. The source brokers share them, but each gets at least 1 MiB, and one partition at most an eighth. A larger batch is still fetched, as long as all responses of the link stay below 256 MiB. Raise it if the round trip time limits the rate.',
  },
  'mirror.fetch.wait.max.ms': {
    ...OWN,
    default: '500',
    min: 1,
    max: 30_000,
    unit: 'milliseconds',
    doc: "Time in milliseconds for which a source broker waits for records before it responds to a mirror's fetch. A new or resumed partition joins the fetches after at most this time.",
  },
  'mirror.fetch.interval.ms': {
    ...OWN,
    default: '20',
    min: 1,
    max: 30_000,
    unit: 'milliseconds',
    doc: 'Least time in milliseconds between two fetches from one source broker, unless the mirror has a backlog. A longer time saves CPU in both clusters, and adds to the lag.',
  },
  'mirror.fetch.timeout.ms': {
    ...OWN,
    default: '30000',
    min: 1,
    max: 3_600_000,
    unit: 'milliseconds',
    doc: "Time in milliseconds, beyond mirror.fetch.wait.max.ms, after which a mirror's fetch fails. After a response that takes more than half of it, the broker requests fewer bytes.",
  },
  'mirror.fetch.backoff.max.ms': {
    ...OWN,
    default: '2000',
    min: 100,
    unit: 'milliseconds',
    doc: 'Longest time in milliseconds before a mirror partition is fetched again after an error. The backoff begins at 100 ms and doubles.',
  },
} as const satisfies KeyTable;
