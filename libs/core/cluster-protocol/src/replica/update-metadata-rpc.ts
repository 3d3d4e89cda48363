import { ReplicaControlService } from '@milena/proto/replica/replica_control';
import { defineRpc } from '../rpc';
import { pushForm, pushOutcomeForm } from './push-wire';

/** UpdateMetadata, in ZooKeeper mode: the active controller sends a broker the metadata that it only caches. */
export const updateMetadataRpc = defineRpc(
  ReplicaControlService.method.updateMetadata,
  pushForm('UpdateMetadata'),
  pushOutcomeForm,
);
