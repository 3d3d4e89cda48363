// The example cluster never was in ZooKeeper mode, so its active controller rejects all calls but GetMigration.
import { expect } from '../../process.ts';
import type { AfterHooks } from '../run-section.ts';

const rejection = 'INVALID_REQUEST';

export const rejections = { CheckMigration: rejection, RollbackMigration: rejection, FinalizeMigration: rejection };

export const after: AfterHooks = {
  GetMigration: (_page, stdout) => expect(stdout.includes('PHASE_NONE'), `unexpected phase: ${stdout}`),
};
