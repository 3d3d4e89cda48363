import { passwordChange } from './password-change';

const SHA_256 = 'SCRAM-SHA-256';
const SHA_512 = 'SCRAM-SHA-512';

it.each([
  { named: [], current: [], upserted: [SHA_512], deleted: [] },
  { named: [], current: [SHA_256], upserted: [SHA_256], deleted: [] },
  { named: [SHA_256], current: [SHA_256, SHA_512], upserted: [SHA_256], deleted: [SHA_512] },
] as const)(
  'leaves no old password when $named is named and the user has $current',
  ({ named, current, ...change }) => {
    expect(passwordChange({ named, current })).toEqual(change);
  },
);
