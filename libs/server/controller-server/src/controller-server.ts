import type { Decision } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { RequestOptions } from './acting-controller';
import { serveAdminApis } from './admin/serve-admin-apis';
import { allocateProducerIdsApi } from './api/allocate-producer-ids-api';
import { alterPartitionApi } from './api/alter-partition-api';
import { assignDirectoriesApi } from './api/assign-directories-api';
import { attachZookeeperSessionApi } from './znodes/attach-zookeeper-session-api';
import { brokerHeartbeatApi } from './api/broker-heartbeat-api';
import { apiHandler, serveApi } from './api/controller-api';
import { registerBrokerApi } from './api/register-broker-api';
import { registerControllerApi } from './api/register-controller-api';
import { serveRemoteLogApis } from './api/remote-log-apis';
import { serveRestoreApis } from './api/restore-apis';
import { renewZookeeperSessionsApi } from './znodes/renew-zookeeper-sessions-api';
import { writeZnodesApi } from './znodes/write-znodes-api';
import { registerBalancingMetrics } from './balancing/balancing-metrics';
import { registerControllerMetrics } from './controller-metrics';
import type { ControllerServerOptions } from './controller-server-options';
import type { ControllerObserver } from './migration/controller-observer';
import { serveMirrorBrokerApis } from './mirror/serve-mirror-broker-apis';
import { QuorumController } from './quorum-controller';
import { ZnodeWriteStreams } from './znodes/znode-write-streams';
import { registerZookeeperMetrics } from './znodes/zookeeper-metrics';
import { SnapshottingController } from './snapshotting-controller';
import type { ControllerEvent } from './tracing/event-trace';

/** A complete controller, without the network transport. */
export interface ControllerServer {
  /** Starts following the metadata log. The node is the active controller whenever it leads that log. */
  start(): void;
  /** Fails the requests that wait for a commit. Later requests get NOT_CONTROLLER, after any election in progress. */
  stop(): void;
  isActive(): boolean;
  /** Whether this controller takes part in a working quorum: it knows a leader and has caught up with what is committed. */
  isReady(): boolean;
  /** Computes a decision on the latest image and resolves when it is committed. Errors: as in ReplicatedState.submit. */
  submit<Response>(
    decideOn: (image: MetadataImage) => Decision<Response>,
    options: RequestOptions,
  ): Promise<Result<Response>>;
  /** Sets the only observer. Call it before `start`. */
  observe(observer: ControllerObserver): void;
  /**
   * Makes the active controller reject requests with NOT_CONTROLLER and `reason`, and stop its background changes, until
   * its leadership ends. Undefined resumes it.
   */
  suspend(reason: string | undefined): void;
  /**
   * Submits a change that belongs to no request. Only the active controller can do so; a failure is logged. With
   * `event`, the change is traced.
   */
  submitInBackground(
    operation: string,
    decideOn: (image: MetadataImage) => Decision<unknown>,
    event?: ControllerEvent,
  ): void;
  /**
   * Fences a broker and ends its session. Only for a caller that runs the broker in its own process and has stopped it:
   * the broker's unreplicated records are at stake.
   */
  brokerEnded(brokerId: number): void;
  /** Resolves when the leader elections that follow this controller's activation are committed, or it has resigned. */
  firstSweep(): Promise<unknown>;
  /** Metadata as of the last committed batch. */
  committedImage(): MetadataImage;
  /** The metadata that decisions are based on. On the active controller it includes uncommitted records. */
  latestImage(): MetadataImage;
}

/** Creates a controller and registers its gRPC services. It does nothing until `start` is called. */
export function createControllerServer(options: ControllerServerOptions): ControllerServer {
  const { metadataLog, serviceHost, platform } = options;
  const controller = new QuorumController(options);
  const listener = new SnapshottingController(controller, options);
  serveApi(serviceHost, controller, registerBrokerApi);
  serveApi(serviceHost, controller, brokerHeartbeatApi);
  serveAdminApis(serviceHost, controller);
  serveApi(serviceHost, controller, alterPartitionApi);
  serveApi(serviceHost, controller, assignDirectoriesApi);
  serveApi(serviceHost, controller, allocateProducerIdsApi);
  serveRemoteLogApis(serviceHost, controller);
  serveRestoreApis(serviceHost, controller);
  serveMirrorBrokerApis(serviceHost, controller);
  serveApi(serviceHost, controller, registerControllerApi);
  serveApi(serviceHost, controller, attachZookeeperSessionApi);
  serveApi(serviceHost, controller, renewZookeeperSessionsApi);
  const writeStreams = new ZnodeWriteStreams(apiHandler(controller, writeZnodesApi), platform.tracer);
  writeStreams.serve(serviceHost);
  registerControllerMetrics(platform.meter, controller);
  registerBalancingMetrics(platform.meter, () => controller.committedImage);
  registerZookeeperMetrics(platform.meter, controller);
  return {
    start: () => metadataLog.subscribe(listener),
    stop() {
      listener.stop();
      controller.stop();
      writeStreams.stop();
    },
    isActive: () => controller.isActive,
    isReady: () => controller.isReady,
    submit: (...change) => controller.submit(...change),
    observe: (observer) => void (controller.migration.observer = observer),
    suspend: (reason) => controller.suspend(reason),
    submitInBackground: (...change) => controller.submitInBackground(...change),
    brokerEnded: (brokerId) => controller.fencing.processEnded(brokerId),
    firstSweep: () => controller.sweeper.firstSweep,
    committedImage: () => controller.committedImage,
    latestImage: () => controller.latestImage,
  };
}
