import type { Disk } from '@milena/platform';
import type { MovableTime } from './movable-time';

/**
 * A real disk whose modification times follow the movable clock. Retention counts the age of records without timestamps from
 * the modification time, so a record written after `clock.advance` would otherwise be too old at once.
 */
export function withMovableTime(disk: Disk, time: MovableTime): Disk {
  return {
    ...disk,
    open(path, options) {
      const file = disk.open(path, options);
      const write = file.pwrite.bind(file);
      return Object.assign(file, {
        pwrite(source: Uint8Array, position: number): void {
          write(source, position);
          // A file can be renamed while it is open.
          if (time.wallAheadMs !== 0 && disk.exists(path)) disk.setModifiedMs(path, time.wallMs());
        },
      });
    },
  };
}
