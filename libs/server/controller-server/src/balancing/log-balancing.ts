import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import type { Logger } from '@milena/platform';

/** Logs the changes of state and the stalls in a batch that was decided on `before`. Mere progress is not logged. */
export function logBalancing(logger: Logger, before: MetadataImage, records: readonly MetadataRecord[]): void {
  for (const record of records) {
    if (record.type === 'BrokerModeRecord') {
      const { brokerId: broker, mode, stall } = record;
      if (stall === '') logger.info('set the mode of a broker', { broker, mode });
      else logger.warn('decommission is stalled', { broker, reason: stall });
    }
    if (record.type !== 'BalanceRecord') continue;
    const { type: _type, ...balance } = record;
    const former = before.balance?.id === balance.id ? before.balance : undefined;
    if (former?.state !== balance.state) logger.info('balance changed its state', balance);
    else if (balance.detail !== '' && balance.detail !== former.detail) {
      logger.warn('balance is stalled', { id: balance.id, reason: balance.detail });
    }
  }
}
