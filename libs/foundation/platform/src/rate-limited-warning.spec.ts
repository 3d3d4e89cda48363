import { RateLimitedWarning } from './rate-limited-warning';
import { createRecordingLogger } from './testing';

it('logs the first lines of each interval, with the number of suppressed ones', () => {
  const logger = createRecordingLogger();
  let nowMs = 0;
  let described = 0;
  const warning = new RateLimitedWarning({
    logger,
    monotonicMs: () => nowMs,
    message: 'bad request',
    linesMax: 2,
    intervalMs: 1_000,
  });
  const facts = () => {
    described += 1;
    return { atMs: nowMs };
  };
  for (; nowMs < 1_000; nowMs += 2) warning.log(facts);
  warning.log(facts);
  nowMs = 5_000;
  warning.log(facts);
  expect(logger.lines.map((line) => line.facts)).toEqual([
    { atMs: 0 },
    { atMs: 2 },
    { atMs: 1_000, suppressed: 498 },
    { atMs: 5_000 },
  ]);
  expect(described).toBe(4);
});
