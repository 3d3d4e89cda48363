import { validated, type AdminCaller, type UnaryMethod, type ValidateRequest } from '@milena/admin-api';
import type { ServerConfig } from '@milena/config-schema';
import {
  callController,
  createQuorumLeaderChannel,
  type ActiveControllerChannel,
  type LeaderInfo,
  type QuorumLeaderChannel,
} from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { MetadataFollower, QuorumReadiness } from '@milena/metadata-follower';
import { failure, offset, success, type Endpoint, type Result, type TimestampMs } from '@milena/model';
import type { LocalNode } from '@milena/node-service';
import type { Connector, Platform } from '@milena/platform';
import { snapshotTriggers, type RaftDriver } from '@milena/raft-driver';
import { RegistryChannel } from '@milena/schema-registry-client';
import { Authorizer, type AdmitChange, type Audit } from '@milena/security';
import type { AppliedMetadata } from './applied-metadata';
import { backupService } from './backup/backup-service';
import { balanceService } from './balancing/balance-service';
import { Planner } from './balancing/planner';
import { BrokerCalls } from './broker-calls';
import { brokerService } from './cluster/broker-service';
import { clusterService } from './cluster/cluster-service';
import { migrationService } from './cluster/migration-service';
import { quorumService } from './cluster/quorum-service';
import { sendChange } from './controller-calls';
import type { GatewayContext } from './gateway-context';
import { groupService } from './groups/group-service';
import { createCallHistory } from './metadata/history-calls';
import { metadataService } from './metadata/metadata-service';
import { TopicNames } from './metadata/topic-names';
import { mirrorService } from './mirror/mirror-service';
import { NodeCalls } from './nodes/node-calls';
import { nodeService } from './nodes/node-service';
import { readMetadata } from './read-metadata';
import { recordService } from './records/record-service';
import { RegistryCalls } from './schemas/registry-calls';
import { schemaService } from './schemas/schema-service';
import { aclService } from './security/acl-service';
import { guarded } from './security/permissions';
import { quotaService } from './security/quota-service';
import { userService } from './security/user-service';
import { OpenStreams } from './streams/open-streams';
import { servedStream, type ServedStream } from './streams/served-stream';
import { createMutationQuota } from './topics/mutation-quota';
import { topicService } from './topics/topic-service';
import { transactionService } from './transactions/transaction-service';
import { znodeService } from './znodes/znode-service';

const SERVICES = [
  // The cluster and its nodes
  clusterService,
  quorumService,
  migrationService,
  nodeService,
  brokerService,
  balanceService,
  backupService,
  // The metadata log and the znodes in it
  metadataService,
  znodeService,
  // Topics and their clients
  topicService,
  mirrorService,
  recordService,
  groupService,
  transactionService,
  schemaService,
  // Security
  aclService,
  userService,
  quotaService,
];

export interface GatewayServerOptions {
  readonly platform: Platform;
  /** The process's configuration. */
  readonly server: ServerConfig;
  readonly grpcListener: GatewayContext['grpcListener'];
  readonly metadataLog: Pick<
    RaftDriver,
    'subscribe' | 'createSnapshot' | 'leader' | 'health' | 'leaderHighWatermark' | 'isAheadOfRecovery'
  >;
  readonly connector: Connector;
  readonly controllerChannel: ActiveControllerChannel;
  /** The controllers to contact while the leader of the metadata log is unknown. */
  readonly bootstrap: readonly Endpoint[];
  /** The node service of the gateway's own process. */
  readonly localNode?: LocalNode | undefined;
  readonly audit: Audit;
  readonly admitChange: AdmitChange;
  /** From `createRequestValidator`. */
  readonly validate: ValidateRequest;
  readonly newScramCredential: GatewayContext['newScramCredential'];
  readonly schemaEngineOf: GatewayContext['schemaEngineOf'];
  readonly externalRegistry: GatewayContext['externalRegistry'];
  /** Resolves when the cluster id is known. */
  readonly clusterId: () => Promise<string>;
}

/** The logic of an admin gateway, without its listeners. */
export class GatewayServer {
  /** Every unary method of the admin API with its handler. */
  readonly methods: readonly UnaryMethod<AdminCaller>[];
  /** Every server-streaming method of the admin API with its handler. */
  readonly streams: readonly ServedStream[];
  readonly #openStreams: OpenStreams;
  readonly #follower: MetadataFollower;
  readonly #topicNames = new TopicNames(() => this.image());
  readonly #readiness: QuorumReadiness;
  readonly #brokers: BrokerCalls;
  readonly #nodes: NodeCalls;
  readonly #registry: RegistryChannel;
  readonly #quorum: QuorumLeaderChannel;
  #clusterId: string | undefined;
  #imageTime: TimestampMs | undefined;

  constructor(private readonly options: GatewayServerOptions) {
    const { platform, server, metadataLog, connector } = options;
    this.#follower = new MetadataFollower({
      platform,
      metadataLog,
      publish: (delta, _image, { timestamp }) => {
        this.#imageTime = timestamp;
        for (const [id, name] of delta.deletedTopics) this.#topicNames.remember(id, name);
      },
      snapshots: { metadataLog, triggers: snapshotTriggers(server), logger: platform.logger },
      publishFrom: undefined,
      onLeaderChange() {},
      onCommittedLeaderChange() {},
      onLocalReplayDone: undefined,
    });
    this.#readiness = new QuorumReadiness({
      metadataLog,
      appliedEnd: () => this.#follower.appliedEnd,
    });
    const peerListenerName = server.string('inter.broker.listener.name').toUpperCase();
    this.#brokers = new BrokerCalls({ connector, peerListenerName });
    const { localNode } = options;
    this.#nodes = new NodeCalls({ connector, brokers: this.#brokers, image: () => this.image(), localNode });
    this.#registry = new RegistryChannel({ connector, image: () => this.image() });
    this.#quorum = createQuorumLeaderChannel(options);
    const context = this.#context();
    const { audit, admitChange, validate } = options;
    const guarding = {
      authorizer: new Authorizer(server, audit),
      audit,
      admitChange,
      isReadOnly: server.boolean('admin.read.only'),
      metadata: () => this.#metadata(),
    };
    // One planner for all services, because it limits the plans that a gateway holds in memory.
    const planner = new Planner(context);
    const methods = SERVICES.flatMap((service) => service(context, planner)).map((each) => validated(each, validate));
    this.methods = methods.flatMap((method) => ('handle' in method ? [guarded(method, guarding)] : []));
    this.#openStreams = new OpenStreams(server, platform.meter);
    const streaming = { ...guarding, timers: platform.timers, streams: this.#openStreams };
    this.streams = methods.flatMap((method) => ('open' in method ? [servedStream(method, streaming)] : []));
  }

  /** Returns the metadata image that the gateway has applied so far. */
  image(): MetadataImage {
    return this.#follower.image;
  }

  /** Whether `image` has caught up with the quorum once since the start. */
  hasCaughtUp(): boolean {
    return this.#readiness.hasCaughtUp;
  }

  /** Starts following the metadata log. Call it once, before or after the log itself starts. */
  start(): void {
    this.#follower.start();
    void this.options.clusterId().then((clusterId) => (this.#clusterId = clusterId));
  }

  /** Checks whether the image is following a live quorum. Call it several times per second. */
  isReady(): boolean {
    return this.#readiness.poll() && this.#clusterId !== undefined;
  }

  /** Ends every open stream with BROKER_NOT_AVAILABLE, and rejects new ones. Call it before the listeners stop. */
  endStreams(): void {
    this.#openStreams.close();
  }

  /** Cancels all pending waits and calls. */
  stop(): void {
    this.#follower.close();
    this.#brokers.close();
    this.#nodes.close();
    this.#registry.close();
    this.#quorum.close();
  }

  #context(): GatewayContext {
    const { platform, server, metadataLog, controllerChannel: channel } = this.options;
    const { clock } = platform;
    const applied = (): Result<AppliedMetadata> => this.#metadata();
    const waitForEnd = (end: number, timeoutMs: number): Promise<boolean> => this.#follower.waitForEnd(end, timeoutMs);
    const waitFor = (offset: number, timeoutMs: number): Promise<boolean> => this.#follower.waitFor(offset, timeoutMs);
    return {
      platform,
      server,
      grpcListener: this.options.grpcListener,
      metadata: applied,
      read: (fields, call) => readMetadata({ clock, quorum: this.#quorum, applied, waitForEnd }, fields, call),
      leader: (): LeaderInfo => metadataLog.leader(),
      hasLiveLeader: () => metadataLog.health() && metadataLog.leader().leaderId !== undefined,
      isAheadOfRecovery: () => metadataLog.isAheadOfRecovery(),
      change: (rpc, request, call) => sendChange({ clock, channel, waitFor }, rpc, request, call),
      async callController(rpc, request, { trace }, timeoutMs) {
        const response = await callController(channel, rpc, request, timeoutMs, trace);
        return response.ok ? response.value : response;
      },
      callHistory: createCallHistory(channel, clock),
      topicNames: this.#topicNames,
      mutationQuota: createMutationQuota(server, clock, () => this.#follower.image),
      newScramCredential: this.options.newScramCredential,
      callBroker: (brokerId, rpc, request, call, timeoutMs) =>
        this.#brokers.send({ image: this.#follower.image, brokerId }, rpc, request, call, timeoutMs),
      nodes: this.#nodes,
      registry: new RegistryCalls(this.#registry),
      schemaEngineOf: this.options.schemaEngineOf,
      externalRegistry: this.options.externalRegistry,
      quorum: this.#quorum,
    };
  }

  #metadata(): Result<AppliedMetadata> {
    const clusterId = this.#clusterId;
    if (clusterId === undefined || !this.#readiness.hasCaughtUp) {
      return failure('BROKER_NOT_AVAILABLE', 'this gateway has not caught up with a quorum yet');
    }
    const { image, appliedEnd: end } = this.#follower;
    return success({ clusterId, image, end: offset(end), timeMs: this.#imageTime });
  }
}
