import type { LogDirectory } from '@milena/proto/admin/log_directory';

/** The used part of a log directory's file system, from 0 to 1; undefined if the broker does not know it. */
export function usedFraction({ totalBytes, freeBytes }: LogDirectory): number | undefined {
  if (totalBytes === undefined || freeBytes === undefined || totalBytes <= 0n) return undefined;
  return Number(totalBytes - freeBytes) / Number(totalBytes);
}

/**
 * Sums up the log directories of one broker; undefined without any. The fullest file system stands for the broker,
 * because directories may share a file system, and one full disk is enough to reject writes.
 */
export function diskUse(directories: readonly LogDirectory[]) {
  if (directories.length === 0) return undefined;
  const fractions = directories.flatMap((directory) => usedFraction(directory) ?? []);
  const isAnyOffline = directories.some(({ offline }) => offline);
  return {
    sizeBytes: isAnyOffline ? undefined : directories.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0n),
    usedFraction: fractions.length === 0 ? undefined : Math.max(...fractions),
    isAnyOffline,
  };
}
