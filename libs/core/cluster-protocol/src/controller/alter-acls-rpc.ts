import { MalformedInput } from '@milena/bytes';
import type { AlterAclsRequest, AlterAclsResponse } from '@milena/controller';
import { numberedAcl, readAcl } from '@milena/metadata';
import type { Offset } from '@milena/model';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Adds and removes ACLs. */
export const alterAclsRpc = defineRpc(
  ControllerService.method.alterAcls,
  {
    toWire: ({ deletions, creations, ...rest }: AlterAclsRequest) => ({
      ...rest,
      deletions: deletions.map((filter) =>
        Object.fromEntries(Object.entries(filter).filter(([, value]) => value !== null)),
      ),
      creations: creations.map(numberedAcl),
    }),
    fromWire: (message): AlterAclsRequest => ({
      principal: message.principal,
      deletions: message.deletions.map(({ resourceType, patternType, operation, permissionType, ...named }) => ({
        resourceType,
        patternType,
        operation,
        permissionType,
        resourceName: named.resourceName ?? null,
        principal: named.principal ?? null,
        host: named.host ?? null,
      })),
      creations: message.creations.map(readAcl),
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: ({ deleted, metadataOffset }: AlterAclsResponse) => ({
      outcome: outcomeToWire(deleted),
      deleted: deleted.ok ? deleted.value.map(numberedAcl) : [],
      metadataOffset: BigInt(metadataOffset),
    }),
    fromWire({ outcome, deleted, metadataOffset }): AlterAclsResponse {
      if (outcome === undefined) throw new MalformedInput('the response has no outcome');
      return {
        deleted: outcomeFromWire(outcome, () => deleted.map(readAcl)),
        metadataOffset: offsetOrNoneFromWire(metadataOffset) as Offset,
      };
    },
  },
);
