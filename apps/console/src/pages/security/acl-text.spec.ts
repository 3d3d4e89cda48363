import { describeAcl } from './acl-text';

const acl = {
  resourceType: 'TOPIC',
  resourceName: 'orders',
  patternType: 'LITERAL',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
};

it.each([
  [{}, 'This ACL allows User:alice READ on topic “orders” from any host.'],
  [{ resourceName: '*', principal: 'User:*' }, 'This ACL allows every user READ on all topics from any host.'],
  // A prefix is never a wildcard.
  [
    { resourceName: '*', patternType: 'PREFIXED' },
    'This ACL allows User:alice READ on topics that start with “*” from any host.',
  ],
  [
    { resourceType: 'CLUSTER', operation: 'ALL', permissionType: 'DENY', host: '10.0.0.0/8' },
    'This ACL denies User:alice all operations on the cluster from 10.0.0.0/8.',
  ],
])('describes an ACL with %j', (fields, sentence) => {
  expect(describeAcl({ ...acl, ...fields })).toBe(sentence);
});
