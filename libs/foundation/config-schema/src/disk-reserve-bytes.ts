const DEFAULT_MAX = 1024 * 1024 * 1024;
/** By default the reserve is the disk size divided by this, up to `DEFAULT_MAX`. */
const DEFAULT_RESERVE_DIVISOR = 10;

/**
 * Hysteresis for a full disk: produce requests resume once the free space reaches this multiple of the reserve, so that
 * one deleted file does not cause flapping.
 */
export const DISK_RESERVE_RESUME_FACTOR = 1.25;

/**
 * The bytes to keep free on a disk of `totalBytes`, given the value of `log.dir.reserve.bytes`. -1 means 10% of the
 * disk, up to 1 GiB.
 */
export function diskReserveBytes(configured: number, totalBytes: number): number {
  return configured >= 0 ? configured : Math.min(DEFAULT_MAX, Math.floor(totalBytes / DEFAULT_RESERVE_DIVISOR));
}
