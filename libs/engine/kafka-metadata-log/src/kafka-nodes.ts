import { MalformedInput } from '@milena/bytes';
import { securityProtocolOnWire, type BrokerListener, type BrokerRegistration } from '@milena/metadata';
import { offset } from '@milena/model';
import type { KafkaRecordOf } from './records/kafka-record';

/** The records that register, change or remove a broker or a controller. */
export type NodeRecord = KafkaRecordOf<
  | 'RegisterBrokerRecord'
  | 'UnregisterBrokerRecord'
  | 'FenceBrokerRecord'
  | 'UnfenceBrokerRecord'
  | 'BrokerRegistrationChangeRecord'
  | 'RegisterControllerRecord'
  | 'UnregisterControllerRecord'
>;

/** A registered Kafka controller (KIP-919). */
export interface KafkaController {
  readonly id: number;
  readonly listeners: readonly BrokerListener[];
}

/** The broker and controller registrations of a Kafka cluster. */
export class KafkaNodes {
  readonly brokers = new Map<number, BrokerRegistration>();
  readonly controllers = new Map<number, KafkaController>();

  /** Applies a record. Throws MalformedInput if it changes a broker that is not registered. */
  replay(record: NodeRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        return void this.brokers.set(record.brokerId, registration(record));
      case 'UnregisterBrokerRecord':
        return void this.brokers.delete(record.brokerId);
      case 'FenceBrokerRecord':
      case 'UnfenceBrokerRecord':
        return this.#change(record.brokerId, { fenced: record.type === 'FenceBrokerRecord' });
      case 'BrokerRegistrationChangeRecord':
        return this.#change(record.brokerId, {
          ...(record.fenced !== 0 && { fenced: record.fenced === 1 }),
          ...(record.inControlledShutdown === 1 && { inControlledShutdown: true }),
          ...(record.logDirs.length > 0 && { directoryIds: record.logDirs }),
          ...(record.cordonedLogDirs !== null && { cordonedDirectoryIds: record.cordonedLogDirs }),
        });
      case 'RegisterControllerRecord':
        return void this.controllers.set(record.controllerId, {
          id: record.controllerId,
          listeners: listeners(record),
        });
      case 'UnregisterControllerRecord':
        return void this.controllers.delete(record.controllerId);
    }
  }

  #change(id: number, change: Partial<BrokerRegistration>): void {
    const broker = this.brokers.get(id);
    if (broker === undefined) throw new MalformedInput(`broker ${id} is not registered`);
    this.brokers.set(id, { ...broker, ...change });
  }
}

function registration(record: KafkaRecordOf<'RegisterBrokerRecord'>): BrokerRegistration {
  const { incarnationId, features, fenced, inControlledShutdown, rack, cordonedLogDirs } = record;
  return {
    id: record.brokerId,
    epoch: offset(record.brokerEpoch),
    incarnationId,
    features,
    fenced,
    inControlledShutdown,
    directoryIds: record.logDirs,
    listeners: listeners(record),
    ...(rack !== null && { rack }),
    ...(cordonedLogDirs !== null && { cordonedDirectoryIds: cordonedLogDirs }),
  };
}

function listeners({
  endpoints,
}: KafkaRecordOf<'RegisterBrokerRecord' | 'RegisterControllerRecord'>): BrokerListener[] {
  return endpoints.map((each) => ({
    ...each,
    securityProtocol: securityProtocolOnWire.fromWire(each.securityProtocol),
  }));
}
