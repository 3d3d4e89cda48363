import { readOnlyMirrorError } from './read-only-mirror-error';

it('the error of a write to a mirror names the topic, and the commands that make it writable', () => {
  expect(readOnlyMirrorError('orders').error.message).toMatch(/'orders'.*promote.*failover/);
});
