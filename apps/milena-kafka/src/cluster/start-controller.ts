import { createControllerServer, type ControllerServer } from '@milena/controller-server';
import { metadataDir, readBootstrapCheckpoint } from '@milena/raft-driver';
import { CONTROLLER, createNodeBase, type NodeStart, type ClusterEnvironment } from './node-base';

/**
 * Starts a single-voter controller quorum that runs until its incarnation ends. Resolves when it accepts broker
 * registrations.
 */
export async function startController(around: ClusterEnvironment, start: NodeStart): Promise<ControllerServer> {
  const base = await createNodeBase(around, start);
  const controller = createControllerServer({
    ...base,
    nodeId: start.nodeId,
    config: { clusterId: around.clusterId, server: start.server },
    endpoint: CONTROLLER,
    bootstrapRecords: readBootstrapCheckpoint(start.disk, metadataDir(base.dir))?.records ?? [],
  });
  base.serviceHost.start();
  controller.start();
  await base.metadataLog.start();
  await around.activity.until(() => (controller.isActive() && controller.isReady()) || 'the controller is not active');
  // The brokers in the metadata of a data directory ended with the cluster that last had its lock.
  for (const { id } of controller.latestImage().brokers()) controller.brokerEnded(id);
  return controller;
}
