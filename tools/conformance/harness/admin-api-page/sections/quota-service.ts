import { milenaJson } from '../../cluster.ts';
import { expect } from '../../process.ts';
import type { SectionContext } from '../run-section.ts';

/** The page has deleted its quotas, so the CLI must list only the one that it sets. */
export async function tearDown({ cluster }: SectionContext) {
  const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
  const quota = <const Args extends readonly string[]>(...args: Args) =>
    milenaJson('quota', ...args, '--admin-server', gateway);
  const entity = ['--default-user', '--client-id', 'reports'];
  await quota('set', ...entity, 'request_percentage=12.5');
  const listed = await quota('list');
  const isListed =
    listed.length === 1 && listed[0]!.entity!.defaultUser && listed[0]!.limits.request_percentage === 12.5;
  expect(isListed, `milena quota list: ${JSON.stringify(listed)}`);
  await quota('delete', ...entity);
}
