// The services through which the cluster is administered. No core lib has types for their messages.
import type { DescMessage, DescMethod, MessageShape } from '@bufbuild/protobuf';
import { AuthorizerService } from '@milena/proto/broker/authorizer';
import { BrokerAdminService } from '@milena/proto/broker/broker_admin';
import { BrokerBackupService } from '@milena/proto/broker/broker_backup';
import { MirrorFetcherService } from '@milena/proto/broker/broker_mirror';
import { MirrorCoordinatorService } from '@milena/proto/broker/broker_mirror_coordinator';
import { MirrorVerificationService } from '@milena/proto/broker/mirror_verification';
import { BrokerNodeService } from '@milena/proto/broker/broker_node';
import { BrokerRecordService } from '@milena/proto/broker/broker_records';
import { TransactionAdminService } from '@milena/proto/broker/transaction_admin';
import { NodeRelayService } from '@milena/proto/controller/node_relay';
import { NodeService } from '@milena/proto/node/node';
import type { ShimWatch } from '@milena/proto/node/shim';
import { RegistryService } from '@milena/proto/registry/registry';
import { defineRpc, type Rpc, type WireForm } from '../rpc';
import { fromPlain, toPlain, type Plain } from './plain';

type ServiceRpcs<Methods extends Record<string, DescMethod>> = {
  readonly [Name in keyof Methods]: Rpc<
    Plain<MessageShape<Methods[Name]['input']>>,
    Plain<MessageShape<Methods[Name]['output']>>
  >;
};

/** Builds an RPC for each method of a service. Its request and response are the `Plain` generated messages. */
function serviceRpcs<Methods extends Record<string, DescMethod>>(service: { method: Methods }): ServiceRpcs<Methods> {
  const form = (schema: DescMessage): WireForm<DescMessage, Record<string, unknown>> => ({
    toWire: (plain) => fromPlain(schema, plain),
    fromWire: (message) => toPlain(schema, message),
  });
  const rpcs = Object.entries(service.method).map(([name, method]) => [
    name,
    defineRpc(method, form(method.input), form(method.output)),
  ]);
  // The descriptor's values match its types, but the compiler cannot prove that.
  return Object.fromEntries(rpcs) as ServiceRpcs<Methods>;
}

/** The RPCs of `milena.broker.v1.AuthorizerService`. */
export const authorizerRpcs = serviceRpcs(AuthorizerService);
/** The RPCs of `milena.broker.v1.BrokerAdminService`. */
export const brokerAdminRpcs = serviceRpcs(BrokerAdminService);
/** The RPCs of `milena.broker.v1.BrokerBackupService`. */
export const brokerBackupRpcs = serviceRpcs(BrokerBackupService);
/** The RPCs of `milena.broker.v1.BrokerNodeService`. */
export const brokerNodeRpcs = serviceRpcs(BrokerNodeService);
/** The RPCs of `milena.broker.v1.BrokerRecordService`. */
export const brokerRecordRpcs = serviceRpcs(BrokerRecordService);
/** The RPCs of `milena.broker.v1.MirrorFetcherService`. */
export const mirrorFetcherRpcs = serviceRpcs(MirrorFetcherService);
/** The RPCs of `milena.broker.v1.MirrorCoordinatorService`. */
export const mirrorCoordinatorRpcs = serviceRpcs(MirrorCoordinatorService);
/** The RPCs of `milena.broker.v1.MirrorVerificationService`. */
export const mirrorVerificationRpcs = serviceRpcs(MirrorVerificationService);
/** The RPCs of `milena.broker.v1.TransactionAdminService`. */
export const transactionAdminRpcs = serviceRpcs(TransactionAdminService);
/** The RPCs of `milena.controller.v1.NodeRelayService`. */
export const nodeRelayRpcs = serviceRpcs(NodeRelayService);
/** The RPCs of `milena.node.v1.NodeService`, which travel inside CallNode. */
export const nodeRpcs = serviceRpcs(NodeService);
/** The RPCs of `milena.registry.v1.RegistryService`. */
export const registryRpcs = serviceRpcs(RegistryService);

/** Time between two samples in a GetThroughput response. Gateways add up the brokers' samples by position. */
export const THROUGHPUT_SAMPLE_SECONDS = 5;

/** The key by which ListShimWatches sorts and pages watches. */
export function watchKey({ path, sessionId, kind }: Plain<ShimWatch>): string {
  return `${path}\0${sessionId}\0${kind}`;
}
