import type { Disk } from '@milena/platform';

/**
 * Renames an empty marker file, or creates it if there is none. It is not an error if another process has deleted it: a
 * restart would not bring it back. Throws DiskError.
 */
export function moveMarker(disk: Disk, { from, to }: { readonly from: string | undefined; readonly to: string }): void {
  if (from !== undefined && disk.exists(from)) disk.rename(from, to, { mayBeGone: true });
  else disk.open(to, { create: true }).close();
}
