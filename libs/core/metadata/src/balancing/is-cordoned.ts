import type { MetadataImage } from '../metadata-image';

/** Whether a broker must not get new replicas: it is being decommissioned, or all its log directories are cordoned (KIP-1066). */
export function isCordoned(image: MetadataImage, brokerId: number): boolean {
  if (image.brokerMode(brokerId)?.mode === 'DECOMMISSIONING') return true;
  // The broker's heartbeat reports this too, but later, and never while the broker is down.
  if (image.configValue({ type: 'BROKER', name: `${brokerId}` }, 'cordoned.log.dirs')?.trim() === '*') return true;
  const broker = image.broker(brokerId);
  const cordoned = broker?.cordonedDirectoryIds;
  return broker !== undefined && cordoned !== undefined && broker.directoryIds.every((id) => cordoned.includes(id));
}
