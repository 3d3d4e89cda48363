import { FilePool, silentLogger } from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryDiskWriter,
  createVirtualTime,
  describeDiskContract,
} from '@milena/platform/testing';
import { openDiskQueue } from './write-behind-disk';

import { ROOT } from './testing/queue-fixture';

describeDiskContract('a write-behind disk during the startup', () => {
  const { clock, timers } = createVirtualTime();
  const target = createMemoryDisk({ clock });
  target.makeDirectory(ROOT);
  const writer = createMemoryDiskWriter({ disk: target, pool: new FilePool(2), timers });
  const ports = { disk: target, diskWriter: () => writer, clock, timers, logger: silentLogger };
  const { disk } = openDiskQueue(ports, { root: ROOT, pageCache: undefined, bufferBytes: 64 });
  return { disk, dir: ROOT, settle: (promise) => promise, cleanUp: () => undefined };
});
