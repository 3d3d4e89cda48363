import { MalformedInput } from '@milena/bytes';
import type { ConfigOperation, IncrementalAlterConfigsRequest } from '@milena/controller';
import { ControllerService } from '@milena/proto/controller/controller';
import { naturalFromWire } from '../wire-values';
import { defineRpc } from '../rpc';
import { alteredFromWire, alteredToWire, resourceFromWire, resourceToWire } from './config-wire-values';

/** The config operations, indexed by Kafka's ids (AlterConfigOp). */
const OPERATIONS: readonly ConfigOperation[] = ['SET', 'DELETE', 'APPEND', 'SUBTRACT'];

/** Changes individual configs of topics and brokers (KIP-339). */
export const incrementalAlterConfigsRpc = defineRpc(
  ControllerService.method.incrementalAlterConfigs,
  {
    toWire: ({ principal, resources, validateOnly, timeoutMs }: IncrementalAlterConfigsRequest) => ({
      principal,
      resources: resources.map(({ resource, changes }) => ({
        resource: resourceToWire(resource),
        changes: changes.map(({ name, operation, value }) => ({
          name,
          operation: OPERATIONS.indexOf(operation),
          ...(value === undefined ? {} : { value }),
        })),
      })),
      validateOnly,
      timeoutMs,
    }),
    fromWire: (message): IncrementalAlterConfigsRequest => ({
      principal: message.principal,
      resources: message.resources.map(({ resource, changes }) => ({
        resource: resourceFromWire(resource),
        changes: changes.map(({ name, operation, value }) => ({
          name,
          operation: operationFromWire(operation),
          value,
        })),
      })),
      validateOnly: message.validateOnly,
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  { toWire: alteredToWire, fromWire: alteredFromWire },
);

function operationFromWire(value: number): ConfigOperation {
  const operation = OPERATIONS[value];
  if (operation === undefined) throw new MalformedInput(`unknown config operation ${value}`);
  return operation;
}
