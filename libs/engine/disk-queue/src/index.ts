export type { DiskQueue } from './disk-queue';
export { openDiskQueue } from './write-behind-disk';
