import type { AdminCall } from '@milena/admin-api';
import type { Rpc } from '@milena/cluster-protocol';
import type { ServerConfig } from '@milena/config-schema';
import type { LeaderInfo, QuorumLeaderChannel } from '@milena/controller-client';
import type { ScramCredential } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { Platform, SharedSchemaSource, SharedSchemaEngine } from '@milena/platform';
import type { AppliedMetadata } from './applied-metadata';
import type { CallHistory } from './metadata/history-calls';
import type { TopicNames } from './metadata/topic-names';
import type { NodeCalls } from './nodes/node-calls';
import type { ReadFields } from './read-metadata';
import type { RegistryCalls } from './schemas/registry-calls';
import type { MutationQuota } from './topics/mutation-quota';

/** The fields that the gateway adds to every write request to the controller. */
export interface ChangeRequest {
  readonly principal: string;
  readonly timeoutMs: number;
}

/** The field that every response to a write has: the last metadata offset written, negative if nothing was written. */
export interface MetadataChange {
  readonly metadataOffset: number;
}

/** The services that a gateway provides to the handlers of the admin API. */
export interface GatewayContext {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger' | 'random' | 'compressor'>;
  /** The gateway's own configuration, for settings that are not in the metadata image. */
  readonly server: ServerConfig;
  /** The gateway's gRPC listener, which GetCaller reports to the web console. */
  readonly grpcListener: { readonly port: number; readonly hasTls: boolean };
  /**
   * Returns the gateway's metadata, which may be stale. Fails with BROKER_NOT_AVAILABLE until the gateway has first
   * caught up.
   */
  metadata(): Result<AppliedMetadata>;
  /** Returns the metadata at the consistency level that a read requests (see read-metadata.ts). */
  read(fields: ReadFields, call: AdminCall): Promise<Result<AppliedMetadata>>;
  /** Returns the leader of the metadata log, as known to this gateway. */
  leader(): LeaderInfo;
  /** Whether the leader of the metadata log has responded recently. */
  hasLiveLeader(): boolean;
  /** Whether this gateway has newer metadata than a recovered quorum, which therefore sends it no updates. */
  isAheadOfRecovery(): boolean;
  /** Sends a write to the active controller and waits, with a timeout, until `metadata` reflects it. */
  change<Request extends ChangeRequest, Response extends MetadataChange>(
    rpc: Rpc<Request, Response>,
    request: Omit<Request, keyof ChangeRequest>,
    call: AdminCall,
  ): Promise<Result<Response>>;
  /** Sends a request to the active controller. Unlike `change`, it does not wait for the gateway's metadata. */
  callController<Request, Response>(
    rpc: Rpc<Request, Result<Response>>,
    request: Request,
    call: AdminCall,
    timeoutMs: number,
  ): Promise<Result<Response>>;
  /** Reads the metadata log of a controller. */
  readonly callHistory: CallHistory;
  /** The names of topics by id, including recently deleted topics. */
  readonly topicNames: TopicNames;
  /** The controller mutation quota. Every write that creates or deletes partitions must be checked against it. */
  readonly mutationQuota: MutationQuota;
  /** Derives a SCRAM credential from a password, with a random salt. */
  readonly newScramCredential: (
    of: Pick<ScramCredential, 'user' | 'mechanism'>,
    password: string,
  ) => Promise<ScramCredential>;
  /** Sends a request to a broker, with a timeout of 3 s by default. */
  callBroker<Request, Response>(
    brokerId: number,
    rpc: Rpc<Request, Response>,
    request: Request,
    call: AdminCall,
    timeoutMs?: number,
  ): Promise<Result<Response>>;
  /** Finds the running nodes and calls their node service. */
  readonly nodes: Pick<NodeCalls, 'list' | 'call'>;
  /** Calls the cluster's own schema registry on behalf of a caller. */
  readonly registry: RegistryCalls;
  /** Decodes and encodes records with schemas. */
  readonly schemaEngineOf: SharedSchemaEngine;
  /** The registry at `admin.schema.registry.url`, which replaces the cluster's own for records; undefined for none. */
  readonly externalRegistry: SharedSchemaSource | undefined;
  /** The channel to the leader of the metadata log. */
  readonly quorum: QuorumLeaderChannel;
}
