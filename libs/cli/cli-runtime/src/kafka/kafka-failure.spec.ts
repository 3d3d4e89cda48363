import { errorInfo } from '@milena/model';
import { withHint } from './kafka-failure';

it.each([
  ['no controller is known', 'milena quorum describe'],
  ['the migration was rolled back, so this quorum no longer controls the cluster', 'milena migrate status'],
  ['the quorum has not loaded the metadata from ZooKeeper yet', 'milena migrate status'],
])('follows NOT_CONTROLLER "%s" with a hint at %s', (message, command) => {
  expect(withHint('NOT_CONTROLLER', message)).toContain(command);
});

it.each([
  ['The controller did not respond in time: deadline exceeded', true],
  [errorInfo('REQUEST_TIMED_OUT').text, true],
  ['The recovery point is not complete yet.', false],
  ['the leader has deleted the records, but broker 2 has not yet', false],
])('follows REQUEST_TIMED_OUT "%s" with a hint at the quorum: %s', (message, hasHint) => {
  expect(withHint('REQUEST_TIMED_OUT', message).includes('milena quorum describe')).toBe(hasHint);
});

it('suggests no option that only one command has', () => {
  expect(withHint('TOPIC_ALREADY_EXISTS', "Topic 'orders' exists.")).not.toContain('--if-not-exists');
});
