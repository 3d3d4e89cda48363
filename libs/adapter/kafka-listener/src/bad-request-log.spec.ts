import { createRecordingLogger } from '@milena/platform/testing';
import { BadRequestLog } from './bad-request-log';

const connection = { id: 1, listenerName: 'PLAINTEXT', remoteAddress: '127.0.0.1:1', principal: 'User:ANONYMOUS' };

it('logs one rejection per second, with the number of suppressed ones', () => {
  const logger = createRecordingLogger();
  let nowMs = 0;
  const log = new BadRequestLog(logger, () => nowMs);
  for (let index = 0; index < 500; index += 1) log.logBadRequest(connection, new Error(`bad ${index}`));
  nowMs = 1_000;
  log.logBadRequest(connection, new Error('later'));
  nowMs = 5_000;
  log.logBadRequest(connection, new Error('last'));
  expect(logger.lines.map(({ facts }) => [facts.error, facts.othersBefore])).toEqual([
    ['bad 0', undefined],
    ['later', 499],
    ['last', undefined],
  ]);
});
