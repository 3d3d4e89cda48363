import { dualWrites, intoMultis, openZnodes } from '@milena/zookeeper-controller';
import { ControllerMigration } from './controller-migration';
import { serveMigrationApis } from './migration-apis';
import type { MigrationDriverOptions } from './migration-driver-options';
import { registerMigrationMetrics } from './migration-metrics';

/** The part of a KRaft controller that migrates a cluster from ZooKeeper mode (KIP-866). */
export interface MigrationDriver {
  /** Starts following the controller's leadership. Call it before `ControllerServer.start`. */
  start(): void;
  /** Stops writing and pushing, and closes the ZooKeeper session. The znodes stay for the next active controller. */
  stop(): Promise<void>;
}

/** Creates the migration driver of a controller, and registers its gRPC service and its metrics. */
export function createMigrationDriver(options: MigrationDriverOptions): MigrationDriver {
  const { controller, nodeId, zookeeper, onFatal } = options;
  const migration = new ControllerMigration(options);
  serveMigrationApis(migration);
  registerMigrationMetrics(migration);
  // Only the size of the writes matters here, and the real epoch can have no more digits.
  const context = { controllerId: nodeId, controllerEpoch: 2 ** 31 - 1, acl: zookeeper?.acl ?? openZnodes };
  return {
    start: () =>
      controller.observe({
        onActive: (epoch) => migration.onActive(epoch),
        onCommitted: (change) => migration.onCommitted(change),
        onResigned: () => void migration.deactivate().catch(onFatal),
        waitUntilWritten: async (offset, timeoutMs) =>
          (await migration.active?.progress.waitFor(offset, timeoutMs)) ?? false,
        changeError(change) {
          const multis = intoMultis(dualWrites(change, context), 0);
          return multis.ok ? undefined : multis.error;
        },
      }),
    stop: () => migration.deactivate(),
  };
}
