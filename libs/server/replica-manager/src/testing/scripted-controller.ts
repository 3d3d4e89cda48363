import {
  allocateProducerIdsRpc,
  alterAclsRpc,
  alterClientQuotasRpc,
  alterPartitionRpc,
  alterUserScramCredentialsRpc,
  assignDirectoriesRpc,
  brokerHeartbeatRpc,
  claimStorageIdRpc,
  updateRemoteStorageRpc,
  commitRemoteLogsRpc,
  completeMirrorPromotionRpc,
  createTopicsRpc,
  failMirrorTopicsRpc,
  incrementalAlterConfigsRpc,
  registerBrokerRpc,
  removeRemoteTombstoneRpc,
  reportMirrorPartitionsRpc,
  restoreTopicsRpc,
  syncMirrorTopicsRpc,
  updateRestoreRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import type { ServerConfig } from '@milena/config-schema';
import {
  allocateProducerIds,
  alterAcls,
  alterClientQuotas,
  alterPartition,
  alterPartitionReassignments,
  alterUserScramCredentials,
  assignDirectories,
  brokerHeartbeat,
  BrokerSessions,
  claimStorageId,
  updateRemoteStorage,
  commitRemoteLogs,
  completeMirrorPromotion,
  controllerDefaults,
  createTopics,
  failMirrorTopics,
  fenceBroker,
  incrementalAlterConfigs,
  registerBroker,
  removeRemoteTombstone,
  reportMirrorPartitions,
  restoreTopics,
  syncMirrorTopics,
  topicConfigRules,
  updateRestore,
  type AlterPartitionRequest,
  type BrokerHeartbeatRequest,
  type Decision,
  type RegisterBrokerResponse,
  type RegistrationStep,
} from '@milena/controller';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataRecord } from '@milena/metadata';
import { success, uuidFromBytes, ZERO_OFFSET, type Result, type Uuid } from '@milena/model';
import type { Timers, UnaryOutcome } from '@milena/platform';
import type { ScriptedMetadataLog } from './scripted-metadata-log';

/** A test controller that runs the real controller's decision logic on a scripted log and can be taken down. */
export class ScriptedController {
  /** The ISR changes received, each as `partition [isr]`. */
  readonly isrProposals: string[] = [];
  /** Brokers that the controller considers alive when another process registers with their id. */
  readonly alive = new Set<number>();
  heartbeats = 0;
  /** The last heartbeat of each broker, by broker id. */
  readonly lastHeartbeats = new Map<number, BrokerHeartbeatRequest>();
  isDown = false;
  /** While true, AlterPartition requests time out. */
  losesIsrChanges = false;
  /** While set, commits of remote logs time out, either without an effect or after they have taken effect. */
  losesCommits: 'requests' | 'responses' | undefined;
  #topics = 0;
  /** Only records the metadata offsets of heartbeats. No session expires. */
  readonly #sessions = new BrokerSessions(Infinity);

  constructor(
    private readonly log: ScriptedMetadataLog,
    private readonly timers: Timers,
    private readonly clusterId: Uuid,
    private readonly server: ServerConfig,
  ) {}

  append(records: readonly MetadataRecord[]): void {
    this.log.append(records);
  }

  /** Fences a broker as if its session had expired. */
  fence(brokerId: number): void {
    const broker = this.log.image.broker(brokerId);
    if (broker !== undefined) this.#execute(fenceBroker(this.log.image, broker, controllerDefaults(this.server)));
  }

  /** Reassigns partition 0 of a topic to `target`, or cancels the reassignment if `target` is undefined. */
  reassign(name: string, target: readonly number[] | undefined): void {
    const request = {
      principal: 'User:alice',
      topics: [{ name, partitions: [{ partition: 0, target }] }],
      allowReplicationFactorChange: true,
      validateOnly: false,
      timeoutMs: 1000,
    };
    const defaults = controllerDefaults(this.server);
    this.#execute(alterPartitionReassignments(this.log.image, request, { defaults }));
  }

  /** Creates a broker's channel to this controller. */
  channel(): ActiveControllerChannel {
    return {
      unary: (method, request, timeoutMs) =>
        new Promise<UnaryOutcome>((resolve) => {
          const lostCommit = method === commitRemoteLogsRpc.method ? this.losesCommits : undefined;
          const lost =
            this.isDown || (this.losesIsrChanges && method === alterPartitionRpc.method) || lostCommit !== undefined;
          if (lostCommit === 'responses') this.#handle(method, request);
          if (lost) {
            const error = { reason: 'timeout' as const, message: 'no controller is known' };
            this.timers.after(timeoutMs, () => resolve({ ok: false, error }));
          } else {
            this.timers.after(1, () => resolve({ ok: true, value: this.#handle(method, request) }));
          }
        }),
      close() {
        // There is nothing to release.
      },
    };
  }

  #handle(method: string, bytes: Uint8Array): Uint8Array {
    const defaults = controllerDefaults(this.server);
    const { image } = this.log;
    const { clusterId, alive } = this;
    switch (method) {
      case registerBrokerRpc.method:
        return this.#call(registerBrokerRpc, bytes, (request) => {
          const isAlive = ({ id }: { readonly id: number }): boolean => alive.has(id);
          const context = { clusterId, defaults, isAlive, isAccountedFor: () => true, wasReplaced: () => false };
          return registered(registerBroker(image, request, context));
        });
      case brokerHeartbeatRpc.method:
        this.heartbeats += 1;
        return this.#call(brokerHeartbeatRpc, bytes, (request) => {
          this.lastHeartbeats.set(request.brokerId, request);
          const broker = image.broker(request.brokerId);
          if (broker?.epoch === request.brokerEpoch) this.#sessions.contact(broker, 0, request.currentMetadataOffset);
          return brokerHeartbeat(image, request, {
            defaults,
            lowestActiveMetadataOffset: Number.MAX_SAFE_INTEGER,
            tieredBrokersMetadataOffset: this.#sessions.tieredBrokersMetadataOffset(image),
            controlledShutdownOffset: ZERO_OFFSET,
            isBeingReplaced: false,
          });
        });
      case alterPartitionRpc.method:
        return this.#call(alterPartitionRpc, bytes, (request) => {
          this.#recordIsrChanges(request);
          return alterPartition(image, request, { defaults });
        });
      case assignDirectoriesRpc.method:
        return this.#call(assignDirectoriesRpc, bytes, (request) => assignDirectories(image, request, { defaults }));
      case allocateProducerIdsRpc.method:
        return this.#call(allocateProducerIdsRpc, bytes, (request) => allocateProducerIds(image, request));
      case createTopicsRpc.method:
        return this.#call(createTopicsRpc, bytes, (request) => createTopics(image, request, this.#creationContext()));
      case commitRemoteLogsRpc.method:
        return this.#call(commitRemoteLogsRpc, bytes, (request) => commitRemoteLogs(image, request));
      case claimStorageIdRpc.method:
        return this.#call(claimStorageIdRpc, bytes, (request) => claimStorageId(image, request));
      case updateRemoteStorageRpc.method:
        return this.#call(updateRemoteStorageRpc, bytes, (request) => updateRemoteStorage(image, request));
      case removeRemoteTombstoneRpc.method:
        return this.#call(removeRemoteTombstoneRpc, bytes, (request) => removeRemoteTombstone(image, request));
      default:
        return this.#handleRestore(method, bytes);
    }
  }

  #handleRestore(method: string, bytes: Uint8Array): Uint8Array {
    const { server } = this;
    const { image } = this.log;
    const defaults = controllerDefaults(server);
    switch (method) {
      case updateRestoreRpc.method:
        return this.#call(updateRestoreRpc, bytes, (request) => updateRestore(image, request));
      case restoreTopicsRpc.method:
        return this.#call(restoreTopicsRpc, bytes, (request) =>
          restoreTopics(image, request, { defaults, topicConfigs: topicConfigRules(image, server), draw: () => 0 }),
        );
      case incrementalAlterConfigsRpc.method:
        return this.#call(incrementalAlterConfigsRpc, bytes, (request) =>
          incrementalAlterConfigs(image, request, { defaults, server }),
        );
      case alterClientQuotasRpc.method:
        return this.#call(alterClientQuotasRpc, bytes, (request) => alterClientQuotas(image, request));
      case alterAclsRpc.method:
        return this.#call(alterAclsRpc, bytes, (request) => alterAcls(image, request));
      case alterUserScramCredentialsRpc.method:
        return this.#call(alterUserScramCredentialsRpc, bytes, (request) => alterUserScramCredentials(image, request));
      default:
        return this.#handleMirrors(method, bytes);
    }
  }

  #handleMirrors(method: string, bytes: Uint8Array): Uint8Array {
    const { server } = this;
    const { image } = this.log;
    switch (method) {
      case syncMirrorTopicsRpc.method:
        return this.#call(syncMirrorTopicsRpc, bytes, (request) =>
          syncMirrorTopics(image, request, { ...this.#creationContext(), server, wallMs: 0 }),
        );
      case failMirrorTopicsRpc.method:
        return this.#call(failMirrorTopicsRpc, bytes, (request) => failMirrorTopics(image, request, 0));
      case completeMirrorPromotionRpc.method:
        return this.#call(completeMirrorPromotionRpc, bytes, (request) => completeMirrorPromotion(image, request, 0));
      case reportMirrorPartitionsRpc.method:
        return this.#call(reportMirrorPartitionsRpc, bytes, (request) => reportMirrorPartitions(image, request, 0));
      default:
        throw new Error(`the scripted controller does not serve ${method}`);
    }
  }

  #creationContext() {
    return {
      defaults: controllerDefaults(this.server),
      topicConfigs: topicConfigRules(this.log.image, this.server),
      draw: () => 0,
      newTopicId: () => this.#newTopicId(),
    };
  }

  #newTopicId(): Uuid {
    this.#topics += 1;
    return uuidFromBytes(Buffer.alloc(16, this.#topics));
  }

  #recordIsrChanges({ topics }: AlterPartitionRequest): void {
    for (const { partitions } of topics) {
      for (const { partition, newIsr } of partitions) {
        this.isrProposals.push(`${partition} [${newIsr.map(({ brokerId }) => brokerId).join()}]`);
      }
    }
  }

  #call<Request, Response>(
    rpc: Rpc<Request, Response>,
    bytes: Uint8Array,
    decide: (request: Request) => Decision<Response>,
  ): Uint8Array {
    return rpc.encodeResponse(this.#execute(decide(rpc.decodeRequest(bytes))));
  }

  #execute<Response>({ records, respond }: Decision<Response>): Response {
    return respond(records.length === 0 ? undefined : this.log.append(records));
  }
}

/** Converts the decision for a registration that fits in one metadata batch, as all do in specs, to its response. */
function registered({
  records,
  respond,
}: Decision<Result<RegistrationStep>>): Decision<Result<RegisterBrokerResponse>> {
  return {
    records,
    respond: (appended) => {
      const step = respond(appended);
      if (!step.ok) return step;
      if (step.value.kind !== 'registered') throw new Error('the registration must fit in one metadata batch');
      return success({ brokerEpoch: step.value.brokerEpoch });
    },
  };
}
