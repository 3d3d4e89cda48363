import type { LazyBytes } from '@milena/bytes';
import { DiskError } from '@milena/platform';
import type { LogSegment } from './log-segment';

/**
 * Records that are read from their segment only when needed. Reading throws DiskError if they have been truncated or
 * deleted.
 */
export class LazyRecords implements LazyBytes {
  readonly #cuts: number;

  constructor(
    private readonly segment: LogSegment,
    private readonly position: number,
    readonly length: number,
  ) {
    this.#cuts = segment.generation;
  }

  read(target: Buffer, position: number): void {
    const { segment } = this;
    const isIntact =
      segment.generation === this.#cuts && segment.file.pread(target, this.position + position) === target.length;
    if (!isIntact) throw new DiskError('ESTALE', segment.path('log'), 'read');
  }
}
