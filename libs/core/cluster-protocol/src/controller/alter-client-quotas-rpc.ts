import type { AlterClientQuotasRequest, AlterClientQuotasResponse } from '@milena/controller';
import { quotaEntityOnWire } from '@milena/metadata';
import type { Offset } from '@milena/model';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Sets and removes quotas of clients (KIP-546). */
export const alterClientQuotasRpc = defineRpc(
  ControllerService.method.alterClientQuotas,
  {
    toWire: ({ principal, entries, validateOnly, timeoutMs }: AlterClientQuotasRequest) => ({
      principal,
      entries: entries.map(({ entity, alterations }) => ({
        entity: quotaEntityOnWire.toWire(entity),
        alterations: alterations.map(({ key, value }) => (value === undefined ? { key } : { key, value })),
      })),
      validateOnly,
      timeoutMs,
    }),
    fromWire: (message): AlterClientQuotasRequest => ({
      principal: message.principal,
      entries: message.entries.map(({ entity, alterations }) => ({
        entity: quotaEntityOnWire.fromWire(entity),
        alterations: alterations.map(({ key, value }) => ({ key, value })),
      })),
      validateOnly: message.validateOnly,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: ({ outcomes, metadataOffset }: AlterClientQuotasResponse) => ({
      outcomes: outcomes.map(outcomeToWire),
      metadataOffset: BigInt(metadataOffset),
    }),
    fromWire: (message): AlterClientQuotasResponse => ({
      outcomes: message.outcomes.map((outcome) => outcomeFromWire(outcome, () => null)),
      metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
    }),
  },
);
