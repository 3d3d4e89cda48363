import { isActiveBroker, type BrokerRegistration, type MetadataImage } from '@milena/metadata';
import { NO_OFFSET, type Offset, type Uuid } from '@milena/model';

/** Incarnations remembered per broker. Requests from older incarnations are assumed to be no longer in flight. */
const INCARNATIONS_MAX = 8;

/** The active controller's in-memory state for a broker. Not replicated; re-created after a controller failover. */
interface BrokerSession {
  readonly brokerEpoch: Offset;
  /** Monotonic time of the last heartbeat or registration. */
  contactMs: number;
  /** The metadata offset that the broker reported as applied; NO_OFFSET until it has reported to this controller. */
  metadataOffset: number;
  /** Offset that other brokers must have applied before this one may shut down. */
  controlledShutdownOffset?: Offset;
  /** A new process of the broker has tried to register, and reported that this incarnation shut down cleanly. */
  hasCleanSuccessor?: boolean;
  /** According to the last heartbeat, a replica that is being moved to the broker waits for free space. */
  hasPausedMoves?: boolean;
}

/**
 * Tracks broker liveness on the active controller: a broker is alive while its last contact is more recent than the
 * session timeout. It has no clock; callers pass the time. A session belongs to one registration, so a new broker epoch
 * starts a new session.
 */
export class BrokerSessions {
  readonly #sessions = new Map<number, BrokerSession>();
  /** The incarnation ids that were registered, by broker id, newest last. */
  readonly #incarnations = new Map<number, readonly Uuid[]>();

  /** @param sessionTimeoutMs `broker.session.timeout.ms` */
  constructor(readonly sessionTimeoutMs: number) {}

  /**
   * Starts a new session for every registered broker. A newly active controller has received no heartbeats, and must
   * neither fence all brokers at once nor wait forever for one that has died (KAFKA-18138, KAFKA-19130). Fenced brokers
   * are included: they may be starting up, and no other process may take their id meanwhile.
   */
  restart(image: MetadataImage, nowMs: number): void {
    this.#sessions.clear();
    this.#incarnations.clear();
    for (const broker of image.brokers()) this.contact(broker, nowMs);
  }

  /**
   * Records a heartbeat or other contact from a broker's current registration. Its epoch may be lower than the previous
   * one, if the broker changed its mode in a migration.
   */
  contact(
    { id, epoch, incarnationId }: Pick<BrokerRegistration, 'id' | 'epoch' | 'incarnationId'>,
    nowMs: number,
    metadataOffset?: number,
  ): void {
    const current = this.#sessions.get(id);
    if (current?.brokerEpoch !== epoch) this.#remember(id, incarnationId);
    const session =
      current?.brokerEpoch === epoch ? current : { brokerEpoch: epoch, contactMs: nowMs, metadataOffset: NO_OFFSET };
    session.contactMs = Math.max(session.contactMs, nowMs);
    session.metadataOffset = Math.max(session.metadataOffset, metadataOffset ?? NO_OFFSET);
    this.#sessions.set(id, session);
  }

  /** Whether this controller has seen another incarnation of the broker replace the given one. */
  wasReplaced(id: number, incarnationId: Uuid): boolean {
    const incarnations = this.#incarnations.get(id) ?? [];
    return incarnations.includes(incarnationId) && incarnations.at(-1) !== incarnationId;
  }

  /** Whether the registration has contacted the controller within the session timeout. */
  isAlive({ id, epoch }: Pick<BrokerRegistration, 'id' | 'epoch'>, nowMs: number): boolean {
    const session = this.#sessions.get(id);
    return session?.brokerEpoch === epoch && nowMs - session.contactMs < this.sessionTimeoutMs;
  }

  /** Whether the registration has reported a metadata offset to this controller, which it does in its heartbeats. */
  hasReported({ id, epoch }: Pick<BrokerRegistration, 'id' | 'epoch'>): boolean {
    const session = this.#sessions.get(id);
    return session?.brokerEpoch === epoch && session.metadataOffset !== NO_OFFSET;
  }

  /** Records a registration request. It does not extend the session of the previous incarnation. */
  noteSuccessor(brokerId: number, previousBrokerEpoch: number): void {
    const session = this.#sessions.get(brokerId);
    if (session?.brokerEpoch === previousBrokerEpoch) session.hasCleanSuccessor = true;
  }

  /** Records whether a replica that is being moved to the broker waits for free space. Call it after `contact`. */
  notePausedMoves(brokerId: number, hasPausedMoves: boolean): void {
    const session = this.#sessions.get(brokerId);
    if (session !== undefined) session.hasPausedMoves = hasPausedMoves;
  }

  /** The ids of the brokers on which, according to their last heartbeats, a moved replica waits for free space. */
  brokersWithPausedMoves(): readonly number[] {
    return [...this.#sessions].flatMap(([id, { hasPausedMoves }]) => (hasPausedMoves === true ? [id] : []));
  }

  /** Whether the broker has sent this controller a heartbeat, or is known to be back from a clean shutdown. */
  isAccountedFor(broker: Pick<BrokerRegistration, 'id' | 'epoch'>): boolean {
    return this.hasReported(broker) || this.#hasCleanSuccessor(broker);
  }

  /** Ends the session of a broker that was fenced, so that its next registration is accepted immediately. */
  end(brokerId: number): void {
    this.#sessions.delete(brokerId);
  }

  /**
   * Unfenced brokers whose session has expired, in the order in which to fence them. Those that are back from a clean
   * shutdown come last, because without ELR only the last member of an ISR stays eligible.
   */
  expired(image: MetadataImage, nowMs: number): readonly BrokerRegistration[] {
    return image
      .brokers()
      .filter((broker) => !broker.fenced && !this.isAlive(broker, nowMs))
      .sort((left, right) => Number(this.#hasCleanSuccessor(left)) - Number(this.#hasCleanSuccessor(right)));
  }

  /**
   * Records the offset that other brokers must reach before this one may stop. Only the first call per registration
   * counts.
   */
  beginControlledShutdown({ id, epoch }: Pick<BrokerRegistration, 'id' | 'epoch'>, offset: Offset): void {
    const session = this.#sessions.get(id);
    if (session?.brokerEpoch === epoch) session.controlledShutdownOffset ??= offset;
  }

  /** The offset set by `beginControlledShutdown`; undefined when this controller set none. */
  controlledShutdownOffset(brokerId: number): Offset | undefined {
    return this.#sessions.get(brokerId)?.controlledShutdownOffset;
  }

  /** The metadata offset that every active broker has applied; Infinity when no broker is active. */
  lowestActiveMetadataOffset(image: MetadataImage): number {
    return this.#lowestMetadataOffset(image.brokers().filter(isActiveBroker));
  }

  /**
   * The metadata offset that every broker with tiered storage has applied; undefined if there is no such broker. Fenced
   * brokers count, because they can still write to the object store.
   */
  tieredBrokersMetadataOffset(image: MetadataImage): number | undefined {
    const brokers = image.brokers().filter(({ hasRemoteStorage }) => hasRemoteStorage === true);
    // A deposed controller does not know the brokers that have registered after the end of its image.
    return brokers.length === 0 ? undefined : Math.min(image.provenance.offset, this.#lowestMetadataOffset(brokers));
  }

  #lowestMetadataOffset(brokers: readonly BrokerRegistration[]): number {
    const offsets = brokers.map(({ id, epoch }) => {
      const session = this.#sessions.get(id);
      return session?.brokerEpoch === epoch ? session.metadataOffset : NO_OFFSET;
    });
    return Math.min(Infinity, ...offsets);
  }

  #hasCleanSuccessor({ id, epoch }: Pick<BrokerRegistration, 'id' | 'epoch'>): boolean {
    const session = this.#sessions.get(id);
    return session?.brokerEpoch === epoch && session.hasCleanSuccessor === true;
  }

  #remember(id: number, incarnationId: Uuid): void {
    const others = (this.#incarnations.get(id) ?? []).filter((each) => each !== incarnationId);
    this.#incarnations.set(id, [...others, incarnationId].slice(-INCARNATIONS_MAX));
  }
}
