import type { BrokerModeRecord } from '@milena/metadata';

/** The record that sets a broker's mode, with none of the fields of a decommission set. */
export function modeRecord(brokerId: number, mode: BrokerModeRecord['mode']): BrokerModeRecord {
  const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
  return { type: 'BrokerModeRecord', brokerId, mode, initialReplicas: 0, ...limits, stall: '', directoryIds: [] };
}
