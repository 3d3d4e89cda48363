import { alterPartitionReassignmentsRpc } from '@milena/cluster-protocol';
import {
  alterPartitionReassignments,
  type AlterPartitionReassignmentsRequest,
  type PartitionOutcomes,
} from '@milena/controller';
import { topicKey } from '../admin/request-fence';
import { submitInParts } from '../admin/submit-in-parts';
import type { ControllerApi } from './controller-api';
import { logPartitionOutcomes } from './log-partition-outcomes';

/** The controller's handler of AlterPartitionReassignments requests. */
export const alterPartitionReassignmentsApi: ControllerApi<AlterPartitionReassignmentsRequest, PartitionOutcomes> = {
  rpc: alterPartitionReassignmentsRpc,
  async handle(controller, request, origin) {
    const { defaults } = controller;
    const result = await submitInParts(
      controller,
      (image) => alterPartitionReassignments(image, request, { defaults }),
      {
        operation: 'alter partition reassignments',
        timeoutMs: request.timeoutMs,
        yieldsOn: request.topics.map(topicKey),
        ...origin,
      },
    );
    if (result.ok && !request.validateOnly) {
      logPartitionOutcomes(controller, 'altered partition reassignments', result.value);
    }
    return result;
  },
};
