import { offset } from '@milena/model';
import { BacklogAge } from './backlog-age';

/** Returns the wait in minutes after each minute in which `uploaded` of 10 new records are uploaded. */
function waits(uploaded: number, minutes: number): readonly number[] {
  const age = new BacklogAge();
  return Array.from({ length: minutes }, (_, minute) => {
    const log = { hasBacklog: true, uploadOffset: offset(minute * uploaded), endOffset: offset((minute + 1) * 10) };
    return minute - age.observe(log, minute * 60_000)! / 60_000;
  });
}

it('grows while uploads succeed at half the rate of the producers', () => {
  expect(waits(5, 41).at(-1)).toBe(20);
});

it('does not grow while uploads keep up, although one segment always waits', () => {
  expect(Math.max(...waits(10, 41))).toBe(0);
});

it('ends with the backlog', () => {
  const age = new BacklogAge();
  const log = { uploadOffset: offset(0), endOffset: offset(10) };
  age.observe({ ...log, hasBacklog: true }, 1_000);
  expect(age.observe({ ...log, hasBacklog: false }, 2_000)).toBeUndefined();
  expect(age.observe({ ...log, hasBacklog: true }, 3_000)).toBe(3_000);
});
