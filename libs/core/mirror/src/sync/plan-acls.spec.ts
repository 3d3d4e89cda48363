import {
  aclText,
  createDelta,
  emptyImage,
  type Acl,
  type MetadataRecord,
  type MirrorLink,
  type MirrorLinkSettings,
} from '@milena/metadata';
import { offset } from '@milena/model';
import { LINK, MirrorImage } from '../testing/mirror-image';
import { planAcls } from './plan-acls';

const settings = {
  connection: { sasl: { username: 'mirror' } },
  groups: { include: ['app'], exclude: [] },
} as unknown as MirrorLinkSettings;
const link: MirrorLink = { name: 'prod', id: 'prod', version: 1, sourceClusterId: 's', state: 'active', settings };

function acl(resourceType: Acl['resourceType'], name: string): Acl {
  const isPrefix = name.endsWith('-');
  const entry = { principal: 'User:alice', host: '*', operation: 'READ', permissionType: 'ALLOW' } as const;
  return { resourceType, resourceName: name, patternType: isPrefix ? 'PREFIXED' : 'LITERAL', ...entry };
}

function plan(source: readonly Acl[], records: readonly MetadataRecord[] = []) {
  const delta = createDelta(emptyImage);
  records.forEach((record, index) => delta.replay(record, offset(index), 0));
  return planAcls(delta.apply(), { link, isTopicSelected: (name) => name.startsWith('orders') }, source);
}

describe('planAcls', () => {
  const cases: [Acl, 'created' | 'withheld' | 'ignored'][] = [
    [acl('TOPIC', 'orders'), 'created'],
    [acl('TOPIC', 'payments'), 'ignored'],
    [acl('TOPIC', 'pay-'), 'created'],
    [acl('TOPIC', '*'), 'created'],
    [acl('TOPIC', 'orders.local'), 'withheld'],
    [acl('GROUP', 'app'), 'created'],
    [acl('GROUP', 'other'), 'ignored'],
    [acl('TRANSACTIONAL_ID', 'tx'), 'created'],
    [acl('CLUSTER', 'kafka-cluster'), 'withheld'],
    [acl('USER', '*'), 'withheld'],
    [{ ...acl('CLUSTER', 'kafka-cluster'), operation: 'DESCRIBE' }, 'withheld'],
    [{ ...acl('CLUSTER', 'kafka-cluster'), principal: 'User:mirror', operation: 'DESCRIBE' }, 'ignored'],
    [{ ...acl('CLUSTER', 'kafka-cluster'), principal: 'User:mirror', operation: 'DESCRIBE_CONFIGS' }, 'ignored'],
    [{ ...acl('CLUSTER', 'kafka-cluster'), principal: 'User:mirror', operation: 'ALTER' }, 'withheld'],
    [
      { ...acl('CLUSTER', 'kafka-cluster'), principal: 'User:mirror', operation: 'DESCRIBE', permissionType: 'DENY' },
      'withheld',
    ],
    [{ ...acl('USER', '*'), principal: 'User:mirror', operation: 'DESCRIBE' }, 'withheld'],
    [{ ...acl('TOPIC', '*'), principal: 'User:mirror' }, 'created'],
  ];
  it.each(cases.map(([each, verdict]) => [aclText(each), verdict, each] as const))('%s is %s', (_, verdict, each) => {
    expect(plan([each], [{ type: 'TopicRecord', name: 'orders.local', topicId: 'local' }])).toEqual({
      created: verdict === 'created' ? [each] : [],
      withheld: verdict === 'withheld' ? [each] : [],
      revoked: [],
    });
  });

  it('mirrors the ACLs of its own mirror that it no longer selects, but not of the mirror of another link', () => {
    const image = new MirrorImage().mirror('old').mirror('orders', { linkId: 'other' }).image;
    const source = [
      acl('TOPIC', 'old'),
      acl('TOPIC', 'orders'),
      { ...acl('CLUSTER', 'kafka-cluster'), operation: 'DESCRIBE' } as const,
    ];
    expect(planAcls(image, { link: LINK, isTopicSelected: (name) => name === 'orders' }, source)).toEqual({
      created: source.slice(0, 1),
      withheld: source.slice(1),
      revoked: [],
    });
  });

  it('revokes only the ACLs that this link has created and the source no longer has', () => {
    const [local, foreign, retained, gone] = ['1', '2', '3', '4'].map((name) => acl('TOPIC', `orders${name}`));
    const records: MetadataRecord[] = [
      ...[local!, foreign!, retained!, gone!].map((each) => ({ type: 'AccessControlEntryRecord', ...each }) as const),
      { type: 'MirroredAclRecord', linkId: 'other', acl: foreign! },
      { type: 'MirroredAclRecord', linkId: link.id, acl: retained! },
      { type: 'MirroredAclRecord', linkId: link.id, acl: gone! },
    ];
    expect(plan([retained!], records)).toEqual({ created: [], withheld: [], revoked: [gone] });
  });
});
