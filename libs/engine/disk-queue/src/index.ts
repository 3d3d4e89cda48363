export { inlineQueue, type DiskQueue, type QueuedDisk } from './disk-queue';
export { openDiskQueue } from './write-behind-disk';
