import { MalformedInput } from '@milena/bytes';
import type { AlterConfigsResponse } from '@milena/controller';
import { configResourceTypeOnWire, type ConfigResource } from '@milena/metadata';
import type { Offset } from '@milena/model';
import type { AlteredConfigResource, ConfigResource as WireResource } from '@milena/proto/controller/controller';
import { offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Converts a ConfigResource to message fields. */
export function resourceToWire({ type, name }: ConfigResource) {
  return { resourceType: configResourceTypeOnWire.toWire(type), resourceName: name };
}

/** Reads a required ConfigResource. Throws MalformedInput if it is missing. */
export function resourceFromWire(message: WireResource | undefined): ConfigResource {
  if (message === undefined) throw new MalformedInput('a config resource is missing');
  return { type: configResourceTypeOnWire.fromWire(message.resourceType), name: message.resourceName };
}

/** Converts an AlterConfigs or IncrementalAlterConfigs response to message fields. */
export function alteredToWire({ resources, metadataOffset }: AlterConfigsResponse) {
  return {
    resources: resources.map(({ resource, result }) => ({
      resource: resourceToWire(resource),
      ...outcomeToWire(result),
    })),
    metadataOffset: BigInt(metadataOffset),
  };
}

/** Reads an AlterConfigs or IncrementalAlterConfigs response from a message. */
export function alteredFromWire(message: {
  readonly resources: readonly AlteredConfigResource[];
  readonly metadataOffset: bigint;
}): AlterConfigsResponse {
  return {
    resources: message.resources.map((outcome) => ({
      resource: resourceFromWire(outcome.resource),
      result: outcomeFromWire(outcome, () => null),
    })),
    metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
  };
}
