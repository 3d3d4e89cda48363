import { UpdateMetadataRequestSchema, UpdateMetadataResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { pushForm, pushOutcomeForm } from './push-wire';

/** UpdateMetadata, in ZooKeeper mode: the active controller sends a broker the metadata that it only caches. */
export const updateMetadataRpc = defineRpc(
  'replica.v1.ReplicaControlService/UpdateMetadata',
  { schema: UpdateMetadataRequestSchema, ...pushForm('UpdateMetadata') },
  { schema: UpdateMetadataResponseSchema, ...pushOutcomeForm },
);
