// Invalid ACLs, and ACL filters.
import type { AclResource } from '../../kafka-protocol/kmsg-responses.ts';
import { aclOf, anyAcl, asUser, type GuardedBroker } from '../users.ts';

const odd = [
  ...['ResourceType', 'ResourcePatternType', 'Operation', 'PermissionType'].flatMap((field) =>
    [0, 1, 77].map((number) => ({ [field]: number })),
  ),
  ...[
    { ResourcePatternType: 2 },
    { ResourceName: '' },
    { ResourceType: 4 },
    { Principal: 'nobody' },
    { Principal: '' },
  ],
  ...['', '10.0.0.0/8', '2001:db8::/32', '10.0.0.0/33', '::ffff:10.0.0.0/104'].map((Host) => ({ Host })),
];
const filters = [
  ...[1, 2, 3, 4].flatMap((ResourcePatternType) =>
    [null, 'ab', 'a', '*'].map((ResourceName) => ({ ResourcePatternType, ResourceName })),
  ),
  ...[{ Operation: 2 }, { Operation: 3 }, { PermissionType: 2 }, { Host: '*' }, { ResourceType: 3 }],
];
const sentences = ['allow READ topic ab', 'deny ALL topic a*', 'allow WRITE topic', 'allow READ group ab* 10.0.0.1'];

export async function sendRequests(broker: GuardedBroker) {
  await asUser(broker, 'filtered', [...sentences, 'allow ALTER cluster'], async (send) => {
    for (const change of odd) {
      const { failure, Results } = await send('CreateACLs', 3, {
        Creations: [{ ...aclOf('odd', sentences[0]!), ...change }],
      });
      broker.record(`made with ${JSON.stringify(change)}`, failure ?? Results[0].ErrorCode);
    }
    const own = { ...anyAcl, Principal: `User:${broker.named('filtered')}` };
    const sorted = (list: readonly AclResource[] | null) =>
      (list ?? [])
        .map((each) => `${each.ResourceType} ${each.ResourcePatternType} ${each.ResourceName}`)
        .sort()
        .join();
    for (const filter of filters)
      broker.record(
        `found by ${JSON.stringify(filter)}`,
        sorted((await send('DescribeACLs', 3, { ...own, ...filter })).Resources),
      );
    const { Results } = await send('DeleteACLs', 3, {
      Filters: [
        { ...own, Operation: 3 },
        { ...own, ResourceType: 2 },
      ],
    });
    broker.record(
      'removed by two filters',
      Results.map(({ MatchingACLs }) => sorted(MatchingACLs)),
    );
  });
}
