import type { BrokerListener, MetadataImage, SupportedFeature } from '@milena/metadata';
import { failure, success, type Result, type Uuid } from '@milena/model';
import { decide, type Decision } from '../decision';

/** ControllerRegistration (KIP-919). */
export interface RegisterControllerRequest {
  readonly clusterId: string;
  readonly controllerId: number;
  /** Random id generated at each start of the controller process. */
  readonly incarnationId: Uuid;
  readonly listeners: readonly BrokerListener[];
  readonly features: readonly SupportedFeature[];
  /** True if the controller runs with `zookeeper.metadata.migration.enable=true` (KIP-866). */
  readonly zkMigrationReady?: boolean;
}

/**
 * Registers a controller, so that feature levels are raised only if it supports them. Writes nothing if the same
 * incarnation is already registered.
 */
export function registerController(
  image: MetadataImage,
  request: RegisterControllerRequest,
  { clusterId }: { readonly clusterId: string },
): Decision<Result<null>> {
  const { controllerId, incarnationId, listeners, features } = request;
  if (request.clusterId !== clusterId) {
    const reason = `controller ${controllerId} belongs to cluster ${request.clusterId}, this is cluster ${clusterId}`;
    return decide([], failure('INCONSISTENT_CLUSTER_ID', reason));
  }
  const known = image.controllers().find(({ id }) => id === controllerId);
  if (known?.incarnationId === incarnationId) return decide([], success(null));
  // Only a quorum that was created for a migration is known to have the metadata.version of the field.
  const readiness = request.zkMigrationReady === true &&
    image.zkMigration.state !== 'NONE' && { zkMigrationReady: true };
  return decide(
    [{ type: 'RegisterControllerRecord', controllerId, incarnationId, listeners, features, ...readiness }],
    success(null),
  );
}
