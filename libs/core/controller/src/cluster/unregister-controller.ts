import type { MetadataImage } from '@milena/metadata';
import { failure, NO_OFFSET, success, type Offset, type Result } from '@milena/model';
import { decide, type Decision } from '../decision';

/** UnregisterController (KIP-1312). */
export interface UnregisterControllerRequest {
  readonly principal: string;
  readonly controllerId: number;
  readonly timeoutMs: number;
}

/** UnregisterController response. */
export interface UnregisterControllerResponse {
  readonly result: Result<null>;
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/**
 * Unregisters a controller that has been removed permanently, so that it no longer blocks feature upgrades. It
 * registers again at its next start. A voter cannot be unregistered, as in `unregisterBroker`.
 */
export function unregisterController(
  image: MetadataImage,
  { controllerId }: UnregisterControllerRequest,
  { voterIds }: { readonly voterIds: readonly number[] },
): Decision<UnregisterControllerResponse> {
  const reject = (result: Result<null>) => decide([], { result, metadataOffset: NO_OFFSET });
  if (!image.controllers().some(({ id }) => id === controllerId)) {
    return reject(failure('CONTROLLER_ID_NOT_REGISTERED', `controller ${controllerId} is not registered`));
  }
  if (voterIds.includes(controllerId)) {
    return reject(
      failure('INVALID_REQUEST', `controller ${controllerId} is a voter of the quorum; remove the voter first`),
    );
  }
  return {
    records: [{ type: 'UnregisterControllerRecord', controllerId }],
    respond: (appended) => ({ result: success(null), metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
  };
}
