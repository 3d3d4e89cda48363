import type { Case } from './find-cases.ts';
import { findUnexplained } from './not-secured.ts';

const cases: Pick<Case, 'name' | 'kind'>[] = [
  { name: 'a/both', kind: 'quorum' },
  { name: 'a/both@secured', kind: 'secured' },
  { name: 'a/plain', kind: 'quorum' },
  { name: 'b/legacy@apache-zookeeper', kind: 'apache-zookeeper' },
];

it('accepts a reason for a case or for its area', () => {
  expect(findUnexplained(cases, { reason: ['a/plain', 'b/'] })).toEqual([]);
});

it('reports a case without a reason, and a reason for a case that runs secured or is gone', () => {
  expect(findUnexplained(cases, { reason: ['a/both', 'a/gone', 'b/legacy'] })).toEqual([
    expect.stringMatching(/^a\/plain needs/),
    expect.stringMatching(/^a\/both runs secured/),
    expect.stringMatching(/^a\/gone runs secured or does not exist/),
  ]);
});
