import { watchKey, type Plain } from '@milena/cluster-protocol';
import { noZnodes } from '@milena/metadata';
import { TimeSlicer } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import type { ListShimWatchesRequest } from '@milena/proto/node/shim';
import { WatchRegistry } from '@milena/zookeeper';
import { listWatches } from './list-watches';

const watches = new WatchRegistry<{ session: { id: bigint } }>({ watcherBytesMax: 1e9, totalBytesMax: 1e9 });
const one = { session: { id: 1n } };
const two = { session: { id: 2n } };
const many = Array.from({ length: 3_000 }, (_, index) => `/consumers/${(index * 7) % 3_000}`);
for (const path of many) watches.tryAdd(one, 'data', path);
watches.tryAdd(two, 'child', '/consumers-old');
watches.tryAdd(two, 'data', '/brokers/topics/orders');

async function paths(query: Partial<Plain<ListShimWatchesRequest>>): Promise<string[]> {
  const time = createVirtualTime();
  const found: string[] = [];
  for (let after = '', hasMore = true; hasMore;) {
    const all = { path: '/', sessionId: '', countMax: 700, isSuperUser: false, seesKafkaPaths: false, after, ...query };
    const page = await time.resolve(listWatches({ watches, znodes: noZnodes }, all, new TimeSlicer(time)), 1_000);
    found.push(...page.watches.map(({ path }) => path));
    [after, hasMore] = [page.watches.map(watchKey).at(-1) ?? '', page.hasMore];
  }
  return found;
}

it('pages the watches below a path in order, each once', async () => {
  expect(await paths({ path: '/consumers' })).toEqual([...many].sort());
});

it("omits a path of Kafka's metadata unless the caller may see it", async () => {
  expect(await paths({ sessionId: '0x2' })).toEqual(['/consumers-old']);
  expect(await paths({ sessionId: '0x2', seesKafkaPaths: true })).toEqual(['/brokers/topics/orders', '/consumers-old']);
});
