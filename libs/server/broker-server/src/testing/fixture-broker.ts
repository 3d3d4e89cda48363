import type { NetworkProcess, ProcessTime, RecordingLogger } from '@milena/platform/testing';
import type { BrokerServer } from '../broker-server';

/** The current incarnation of one broker in a `BrokerFixture`. */
export interface FixtureBroker {
  readonly id: number;
  readonly server: BrokerServer;
  readonly process: NetworkProcess;
  readonly time: ProcessTime;
  readonly started: Promise<void>;
  readonly logger: RecordingLogger;
  readonly fatal: Error[];
  /** The `max.connections` values that the broker passed to `onConfigured`, one per configuration change. */
  readonly connectionsMax: number[];
  isAlive: boolean;
}
