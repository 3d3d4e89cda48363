import { brokerHeartbeatRpc } from '@milena/cluster-protocol';
import { handoverCount, type BrokerHeartbeatResponse } from '@milena/controller';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { isSameList, NO_OFFSET, unreachable, type Result, type Uuid } from '@milena/model';
import { BackgroundTask, type Logger, type Meter, type Tracer } from '@milena/platform';
import { BrokerStartFailure } from './broker-start-failure';
import { callController } from './call-controller';
import { ControlledShutdown } from './controlled-shutdown';
import { FastFencingConsent, type FastFencingConsentOptions } from './fast-fencing-consent';
import { LifecycleTrace } from './lifecycle-trace';
import type { Registrar } from './registrar';

/** Heartbeat interval after a failed heartbeat and during controlled shutdown. */
const QUICK_HEARTBEAT_MS = 200;
/** Timeout of a heartbeat, as in Kafka. The interval would be too short for a TLS handshake on a slow link. */
const HEARTBEAT_TIMEOUT_MS = 2_000;
const NOT_REGISTERED = -1;

/** The broker's registration state. `leaving`: in controlled shutdown. `closed`: sends no more requests. */
export type LifecycleState = 'idle' | 'registering' | 'registered' | 'leaving' | 'closed';

export interface BrokerLifecycleOptions extends FastFencingConsentOptions {
  readonly nodeId: number;
  readonly principal: string;
  readonly channel: ActiveControllerChannel;
  readonly registrar: Registrar;
  readonly logger: Logger;
  readonly tracer: Tracer;
  readonly meter: Meter;
  readonly controlledShutdownTimeoutMs: number;
  readonly image: () => MetadataImage;
  /** Whether the applied metadata contains this broker's registration with the given broker epoch. */
  readonly knowsRegistration: (brokerEpoch: number) => boolean;
  /** The `min.insync.replicas` that this broker applies to topics that do not set it. */
  readonly minInsyncReplicas: () => number;
  /** Whether a replica that is being moved to this broker waits for free space. */
  readonly hasPausedMoves: () => boolean;
  readonly onRegistered: () => void;
  /** Called when the cluster permanently rejects this broker's registration. */
  readonly onRejected: (failure: BrokerStartFailure) => void;
}

/**
 * Manages a broker's session with the controller (KIP-631): registers, sends heartbeats (periodically, and at once when
 * the broker's state changes), registers again when its broker epoch is stale, and runs controlled shutdown. An
 * unresponsive controller does not affect clients: only the metadata log can revoke a leadership.
 */
export class BrokerLifecycle {
  #state: LifecycleState = 'idle';
  #brokerEpoch = NOT_REGISTERED;
  /** Send time of the last request that the active controller responded to successfully. */
  #lastContactMs = -Infinity;
  #tieredBrokersMetadataOffset: number = NO_OFFSET;
  readonly #heartbeat: BackgroundTask;
  #hasReportedCaughtUp = false;
  #failedDirectories: readonly Uuid[] = [];
  #hasNoDirectory = false;
  #cordonedDirectories: readonly Uuid[] = [];
  #controlledShutdown: ControlledShutdown | undefined;
  readonly #trace: LifecycleTrace;
  readonly #consent: FastFencingConsent;

  constructor(private readonly options: BrokerLifecycleOptions) {
    this.#trace = new LifecycleTrace(options.tracer, options.nodeId);
    this.#consent = new FastFencingConsent(options);
    this.#heartbeat = new BackgroundTask(options, { name: 'broker-heartbeat', run: () => this.#sendHeartbeat() });
  }

  get state(): LifecycleState {
    return this.#state;
  }

  /** Broker epoch of the latest registration, or -1 before the first one. */
  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  /**
   * Whether a heartbeat succeeded within the session timeout. If not, the broker may be fenced or the quorum may be
   * down, and its local metadata would show neither.
   */
  get hasLiveSession(): boolean {
    return this.options.clock.monotonicMs() - this.#lastContactMs <= this.options.sessionTimeoutMs;
  }

  /** The metadata offset that every broker with tiered storage had applied at the last heartbeat; -1 if unknown. */
  get tieredBrokersMetadataOffset(): number {
    return this.#tieredBrokersMetadataOffset;
  }

  /** Whether a controller may fence this broker before its session expires. See `FastFencingConsent`. */
  get allowsFastFencing(): boolean {
    return this.#consent.isInEffect;
  }

  /** Call after each append with acks=0 or acks=1 that is not yet replicated. Withdraws the consent to fast fencing. */
  unreplicatedWrite(): void {
    if (this.#consent.unreplicatedWrite() && this.#state === 'registered') this.#heartbeatNow();
  }

  /** Sends a heartbeat at once: a new controller fences no broker early until it knows which others are responsive. */
  controllerChanged(): void {
    if (this.#state === 'registered') this.#heartbeatNow();
  }

  start(): void {
    void this.#register();
  }

  /** Call after applying metadata. Sends a heartbeat at once if the broker is caught up but fenced, to get unfenced. */
  metadataApplied({ isFenced }: { readonly isFenced: boolean }): void {
    this.#consent.metadataApplied();
    if (this.#state === 'registered' && this.#trace.isOpen && this.#isCaughtUp()) this.#trace.caughtUp({ isFenced });
    if (!isFenced) this.#hasReportedCaughtUp = false;
    if (this.#state !== 'registered' || !isFenced || this.#hasReportedCaughtUp || !this.#isCaughtUp()) return;
    this.#hasReportedCaughtUp = true;
    this.#heartbeatNow();
  }

  /**
   * Reports failed log directories to the controller. If none is left (`isLast`), the broker requests to stay fenced.
   */
  directoriesFailed(directoryIds: readonly Uuid[], { isLast }: { readonly isLast: boolean }): void {
    this.#failedDirectories = directoryIds;
    this.#hasNoDirectory = isLast;
    if (this.#state === 'registered') this.#heartbeatNow();
  }

  /** Reports the log directories that are to get no new replicas (KIP-1066). Call it before `metadataApplied`. */
  directoriesCordoned(directoryIds: readonly Uuid[]): void {
    if (isSameList(directoryIds, this.#cordonedDirectories)) return;
    this.#cordonedDirectories = directoryIds;
    if (this.#state === 'registered') this.#heartbeatNow();
  }

  /**
   * Requests that the controller move this broker's leaderships away, and calls `onProgress` whenever some have moved.
   * Resolves when that is done, has stalled, or cannot happen.
   */
  beginControlledShutdown(onProgress: () => void): Promise<void> {
    if (this.#controlledShutdown !== undefined) return this.#controlledShutdown.ended;
    if (this.#state !== 'registered') return Promise.resolve();
    const { timers, logger, image, nodeId, controlledShutdownTimeoutMs: stallTimeoutMs } = this.options;
    this.#state = 'leaving';
    this.#trace.shuttingDown(this.#brokerEpoch);
    this.#controlledShutdown = new ControlledShutdown({
      timers,
      stallTimeoutMs,
      remaining: () => handoverCount(image(), nodeId, 'isr'),
      onProgress,
      onGivenUp: (reason) => {
        logger.warn('failed to complete the controlled shutdown; stopping anyway', { reason });
        this.#trace.end(reason);
      },
    });
    this.#heartbeatNow();
    if (!this.hasLiveSession) this.#controlledShutdown.giveUp('no active controller');
    return this.#controlledShutdown.ended;
  }

  /** Stops sending heartbeats. Resolves when the registrar is closed. */
  close(): Promise<void> {
    this.#state = 'closed';
    this.#trace.end('broker stopped');
    this.#heartbeat.close();
    this.#consent.close();
    this.#controlledShutdown?.end();
    return this.options.registrar.close();
  }

  async #register(): Promise<void> {
    this.#state = 'registering';
    this.#heartbeat.stop();
    const formerEpoch = this.#brokerEpoch === NOT_REGISTERED ? undefined : this.#brokerEpoch;
    this.#trace.registering({ isFirst: formerEpoch === undefined });
    const outcome = await this.options.registrar.register(formerEpoch, () => this.#trace.rpcParent());
    if (outcome === undefined || this.state === 'closed') return;
    if (!outcome.ok) {
      this.#trace.end(outcome.error.code);
      void this.close();
      this.options.onRejected(new BrokerStartFailure(outcome.error.code, outcome.error.message));
      return;
    }
    this.#brokerEpoch = outcome.value;
    this.#lastContactMs = this.options.clock.monotonicMs();
    this.#state = 'registered';
    this.#hasReportedCaughtUp = this.#isCaughtUp();
    this.#trace.registered(outcome.value);
    if (this.#hasReportedCaughtUp) this.#trace.caughtUp({ isFenced: true });
    this.options.logger.info('broker registered', { brokerEpoch: outcome.value });
    this.options.onRegistered();
    this.#heartbeatNow();
  }

  #isCaughtUp(): boolean {
    return this.options.knowsRegistration(this.#brokerEpoch);
  }

  #heartbeatNow(): void {
    if (this.#heartbeat.isRunning) this.#heartbeat.trigger();
    else void this.#heartbeat.runNow();
  }

  async #sendHeartbeat(): Promise<void> {
    const { channel, clock, nodeId, principal, metadataOffset, heartbeatIntervalMs, sessionTimeoutMs } = this.options;
    const sentAtMs = clock.monotonicMs();
    const request = {
      principal,
      brokerId: nodeId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: metadataOffset(),
      wantFence: !this.#isCaughtUp() || this.#hasNoDirectory,
      wantShutDown: this.#state === 'leaving',
      offlineLogDirectories: this.#failedDirectories,
      cordonedLogDirectories: this.#cordonedDirectories,
      minInsyncReplicas: this.options.minInsyncReplicas(),
      hasPausedMoves: this.options.hasPausedMoves(),
      ...this.#consent.nextHeartbeat(),
    };
    const timeoutMs = Math.max(heartbeatIntervalMs, Math.min(HEARTBEAT_TIMEOUT_MS, sessionTimeoutMs / 4));
    const outcome = await callController(channel, brokerHeartbeatRpc, request, timeoutMs, this.#trace.rpcParent());
    if (outcome.ok) {
      this.#lastContactMs = sentAtMs;
      this.#tieredBrokersMetadataOffset = outcome.value.tieredBrokersMetadataOffset ?? NO_OFFSET;
    } else this.#heartbeat.fail(outcome.error.message);
    this.#handleHeartbeatResponse(outcome);
    if (outcome.ok && this.#state !== 'closed') this.#consent.handleResponse(request.sequence, outcome.value);
  }

  #handleHeartbeatResponse(outcome: Result<BrokerHeartbeatResponse>): void {
    switch (this.#state) {
      case 'registered':
        if (!outcome.ok && isRegistrationStale(outcome)) void this.#register();
        else this.#scheduleHeartbeat(outcome.ok ? this.options.heartbeatIntervalMs : QUICK_HEARTBEAT_MS);
        return;
      case 'leaving':
        if (outcome.ok ? outcome.value.shouldShutDown : isRegistrationStale(outcome)) {
          this.#trace.end(outcome.ok ? undefined : outcome.error.code);
          this.#heartbeat.stop();
          this.#controlledShutdown?.end();
        } else {
          this.#controlledShutdown?.heartbeatEnded({ hasFailed: !outcome.ok });
          this.#scheduleHeartbeat(QUICK_HEARTBEAT_MS);
        }
        return;
      case 'idle':
      case 'registering':
      case 'closed':
        return;
      default:
        unreachable(this.#state);
    }
  }

  #scheduleHeartbeat(delayMs: number): void {
    this.#heartbeat.trigger(Math.min(delayMs, this.options.heartbeatIntervalMs));
  }
}

/** Whether the error means that the controller has a different registration for this broker id, or none. */
function isRegistrationStale({ error }: { readonly error: { readonly code: string } }): boolean {
  return error.code === 'STALE_BROKER_EPOCH' || error.code === 'BROKER_ID_NOT_REGISTERED';
}
