/** A demo topic and the records that are produced to it. */
export interface DemoTopic {
  readonly name: string;
  readonly partitions: number;
  readonly recordsPerSecond: number;
  /** Generates a record's key and value. `number` is its sequence number in this run. */
  readonly record: (number: number) => { readonly key: string; readonly value: Readonly<Record<string, unknown>> };
}

export interface DemoGroup {
  readonly groupId: string;
  readonly topic: string;
  /** Simulated processing time per record. */
  readonly workMs: number;
}

const CUSTOMERS = 40;
const PAGES = ['/', '/search', '/cart', '/checkout', '/help'];

function pick<Item>(items: readonly Item[], otherwise: Item): Item {
  return items[Math.floor(Math.random() * items.length)] ?? otherwise;
}

const customer = () => `customer-${1 + Math.floor(Math.random() * CUSTOMERS)}`;

/** The topics that the demo produces to. */
export const DEMO_TOPICS: readonly DemoTopic[] = [
  {
    name: 'demo-orders',
    partitions: 3,
    recordsPerSecond: 10,
    record: (number) => ({
      key: customer(),
      value: { order: number, amount: Math.round(Math.random() * 10_000) / 100, currency: 'EUR' },
    }),
  },
  {
    name: 'demo-clicks',
    partitions: 3,
    recordsPerSecond: 10,
    record: () => ({ key: customer(), value: { page: pick(PAGES, '/') } }),
  },
];

/**
 * The demo's consumer groups: one keeps up, the other processes records at half the rate at which they are produced.
 */
export const DEMO_GROUPS: readonly DemoGroup[] = [
  { groupId: 'demo-billing', topic: 'demo-orders', workMs: 0 },
  { groupId: 'demo-analytics', topic: 'demo-clicks', workMs: 200 },
];

/**
 * Short retention, so that the demo can run indefinitely. About 6000 records per topic are retained, which also bounds
 * the lag.
 */
export const DEMO_TOPIC_CONFIG: Readonly<Record<string, string>> = {
  'retention.ms': '600000',
  'retention.bytes': `${8 * 1024 * 1024}`,
  'segment.bytes': `${1024 * 1024}`,
  'segment.ms': '60000',
};
