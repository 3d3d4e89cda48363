import { MalformedInput } from '@milena/bytes';
import type { FeatureUpgradeType, UpdateFeaturesRequest, UpdateFeaturesResponse } from '@milena/controller';
import type { Offset } from '@milena/model';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Changes finalized feature levels atomically (KIP-584). */
export const updateFeaturesRpc = defineRpc(
  ControllerService.method.updateFeatures,
  {
    toWire: ({ principal, updates, validateOnly, timeoutMs }: UpdateFeaturesRequest) => ({
      principal,
      updates: updates.map(({ name, level, upgradeType }) => ({
        name,
        level,
        upgradeType: 1 + UPGRADE_TYPES.indexOf(upgradeType),
      })),
      validateOnly,
      timeoutMs,
    }),
    fromWire: (message): UpdateFeaturesRequest => ({
      principal: message.principal,
      updates: message.updates.map(({ name, level, upgradeType }) => ({
        name,
        level,
        upgradeType: upgradeTypeFromWire(upgradeType),
      })),
      validateOnly: message.validateOnly,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: ({ result, metadataOffset }: UpdateFeaturesResponse) => ({
      ...outcomeToWire(result),
      metadataOffset: BigInt(metadataOffset),
    }),
    fromWire: (message): UpdateFeaturesResponse => ({
      result: outcomeFromWire(message, () => null),
      metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
    }),
  },
);

/** The upgrade types in the order of Kafka's ids, which start at 1. */
const UPGRADE_TYPES: readonly FeatureUpgradeType[] = ['UPGRADE', 'SAFE_DOWNGRADE', 'UNSAFE_DOWNGRADE'];

function upgradeTypeFromWire(number: number): FeatureUpgradeType {
  const type = UPGRADE_TYPES[number - 1];
  if (type === undefined) throw new MalformedInput(`unknown upgrade type ${number}`);
  return type;
}
