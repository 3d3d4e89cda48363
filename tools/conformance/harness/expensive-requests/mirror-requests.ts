// The most expensive known request of each method of MirrorService.
import type { JsonObject } from '@bufbuild/protobuf';
import { adminPackage, runGrpcurl } from '../clients/admin-callers.ts';
import { createTopic, milenaJson, type Cluster } from '../cluster.ts';
import { until } from '../process.ts';
import type { ExpensiveAdminRequest, AdminRequestOptions } from './expensive-request.ts';

const partitionCount = 2_000;
/** The exception of docs/reference/request-costs.md for a request that changes the leader epoch of many partitions. */
const manyLogs = { allowedMs: 250, tries: 1 };

/** Returns the requests, which must be sent in order. `admin` creates a request through the gateway. */
export function mirrorRequests(
  admin: ExpensiveAdminRequest,
  { gateway, source }: { gateway: string; source: Cluster },
) {
  const name = 'mirrorLinks/large';
  const all = '2,000 partitions';
  const pageSize = 1_000;
  const connection = { bootstrapServers: [source.bootstrap] };
  const costly = { include: Array.from({ length: 1_000 }, (_, index) => `(?:[ab]?){900}${index}`) };
  const patterns = '1,000 large patterns';
  const rejected = { code: 3 };
  const request = (method: string, ...rest: [request: string, json: JsonObject, options?: AdminRequestOptions]) =>
    admin(`MirrorService/${method}`, ...rest);

  async function mirrorLargeTopic(attempt: number) {
    if (attempt > 0) return;
    await createTopic(source.bootstrap, 'mirrored', { partitions: partitionCount });
    await request('CreateMirrorLink', '', { name, settings: { connection, topics: { include: ['mirrored'] } } }).send();
    await until('the mirror to catch up', 120_000, async () => {
      const [link] = await milenaJson('mirror', 'list', '--admin-server', gateway);
      return link!.topicCount === 1 && link!.lag === '0';
    });
  }

  return [
    request('CreateMirrorLink', patterns, { name, settings: { connection, topics: costly } }, rejected),
    request('GetMirrorLink', all, { name }, { prepare: mirrorLargeTopic }),
    request('UpdateMirrorLink', patterns, { name, settings: { groups: costly } }, rejected),
    request('ListMirrorLinks', all, { pageSize }),
    request('ListMirrorTopics', `${all}, sorted by lag`, { parent: name, orderBy: 'lag desc' }),
    request('ListMirrorPartitions', 'page of 1,000', { parent: name, pageSize }),
    {
      api: 'MirrorService/VerifyMirror',
      request: all,
      send: () =>
        runGrpcurl(
          '-max-time',
          '5',
          '-d',
          JSON.stringify({ name }),
          gateway,
          `${adminPackage}.MirrorService/VerifyMirror`,
        ),
    },
    request('PauseMirror', all, { name }),
    request('ResumeMirror', all, { name }),
    request('PromoteMirror', all, { name, idleDuration: '3600s' }),
    request('FailoverMirror', all, { name }, manyLogs),
    request('DeleteMirrorLink', all, { name }, { tries: 1 }),
  ];
}
