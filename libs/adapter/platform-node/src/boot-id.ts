import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';

/** The file in which Linux exposes a random UUID that changes at every boot. */
const LINUX_BOOT_ID = '/proc/sys/kernel/random/boot_id';
/**
 * The boot time is rounded to this interval, because two readings differ slightly. Readings on either side of a
 * rounding boundary count as different boots.
 */
const BOOT_TIME_SPAN_MS = 10_000;

/**
 * Identifies the current boot of the machine (see `Disk.bootId`). If the operating system has no boot ID, the boot time
 * is used.
 */
export function bootId(file = LINUX_BOOT_ID): string {
  try {
    return readFileSync(file, 'latin1').trim();
  } catch {
    return `up since ${Math.round((Date.now() - uptime() * 1000) / BOOT_TIME_SPAN_MS)}`;
  }
}
