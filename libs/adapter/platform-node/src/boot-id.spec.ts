import { bootId } from './boot-id';

it('is stable until the machine reboots', () => {
  expect(bootId()).toBe(bootId());
  expect(bootId()).not.toBe('');
});

it('falls back to the boot time if the system has no boot ID', () => {
  expect(bootId('/no/such/file')).toMatch(/^up since \d+$/);
});
