import { longPollStartMs } from './long-poll-start';

test.each([
  ["is the server's start if the clocks agree", 50, 155, 155],
  ["excludes the time parked if the server's clock is behind", 50, 0, 150],
  ["is not after the response if the server's clock is ahead", 50, 900, 200],
  ['ignores invalid times of the server', NaN, NaN, 100],
])('the start of a long poll %s', (_behaviour, parkedMs, serverStartMs, expected) => {
  expect(longPollStartMs({ sentMs: 100, receivedMs: 200, parkedMs, serverStartMs })).toBe(expected);
});
