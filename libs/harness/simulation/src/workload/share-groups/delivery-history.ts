import type { World } from '../../world';

/** The limits of a share group that the checker needs. */
export interface DeliveryLimits {
  /** `share.delivery.count.limit` */
  readonly deliveryCountLimit: number;
  /** `share.record.lock.duration.ms` */
  readonly lockMs: number;
}

/** One record in one ShareFetch response. */
export interface Delivery {
  readonly partition: number;
  readonly offset: number;
  readonly deliveryCount: number;
  readonly memberId: string;
  /** When the request was sent. The broker acquired the record between `sentMs` and `receivedMs`. */
  readonly sentMs: number;
  readonly receivedMs: number;
  /** The epoch in which the broker led the partition, by its own metadata; undefined if that changed during the request. */
  readonly leaderEpoch: number | undefined;
}

/** What a consumer reports about a delivery. */
export interface Acknowledgement {
  readonly delivery: Delivery;
  readonly type: 'accept' | 'release' | 'reject';
}

/** The response to acknowledgements that were sent in the share session of their deliveries, and found that session. */
export interface AcknowledgementResponse {
  /** When the request was sent. */
  readonly sentMs: number;
  /** Whether the partition had no error. */
  readonly isConfirmed: boolean;
  /** The latest committed leader epoch of the partition when the response arrived. */
  readonly newestLeaderEpoch: number;
}

interface Confirmation extends Acknowledgement {
  readonly atMs: number;
  readonly newestLeaderEpoch: number;
}

interface RecordHistory {
  readonly deliveries: Delivery[];
  readonly confirmations: Confirmation[];
  /** The types of all acknowledgements that were sent, whatever their outcome. */
  readonly sent: Set<Acknowledgement['type']>;
}

/**
 * Checks the deliveries and acknowledgements of one share group (KIP-932) as its consumers see them: invariants SH1 to SH7.
 *
 * Delivery is at least once, as in Kafka. Record locks end with their leader, a deposed leader delivers from its stale state until
 * it learns of its successor, and a request without a response may or may not have taken effect.
 */
export class DeliveryHistory {
  /** By `partition:offset`. */
  readonly #records = new Map<string, RecordHistory>();
  /** By partition: ShareFetch requests without a response. Each may have acquired any record once. */
  readonly #lostFetches = new Map<number, number>();

  constructor(
    private readonly world: World,
    private readonly limits: DeliveryLimits,
  ) {}

  /** Checks the records of one partition that a ShareFetch response delivered. */
  delivered(deliveries: readonly Delivery[]): void {
    const { deliveryCountLimit } = this.limits;
    for (const delivery of deliveries) {
      const { partition, offset, deliveryCount } = delivery;
      const record = this.#record(partition, offset);
      record.deliveries.push(delivery);
      for (const confirmation of record.confirmations) this.#checkRedelivery(delivery, confirmation);
      if (deliveryCount < 1 || deliveryCount > deliveryCountLimit) {
        this.#report('SH3 delivery count limit', delivery, `delivery count ${deliveryCount} of ${deliveryCountLimit}`);
      }
      if (deliveryCount !== deliveryCountLimit) continue;
      this.world.mark('a record reached the delivery count limit');
      // Kafka does not throttle the first two attempts.
      if (deliveryCountLimit > 2 && deliveries.length > 1) {
        this.#report('SH4 last attempt is alone', delivery, `delivered with ${deliveries.length - 1} other records`);
      }
    }
  }

  /** Records that a ShareFetch request for the partition got no response. */
  fetchLost(partition: number): void {
    this.#lostFetches.set(partition, (this.#lostFetches.get(partition) ?? 0) + 1);
  }

  /** Records acknowledgements that a consumer is about to send. */
  acknowledging(acknowledgements: readonly Acknowledgement[]): void {
    for (const { delivery, type } of acknowledgements) this.#record(delivery.partition, delivery.offset).sent.add(type);
  }

  /**
   * Checks the response to an acknowledgement. The share session still existed, so no disconnect released the record.
   */
  acknowledged(acknowledgement: Acknowledgement, response: AcknowledgementResponse): void {
    const { partition, offset, memberId, sentMs, receivedMs, leaderEpoch } = acknowledgement.delivery;
    const { deliveries, confirmations } = this.#record(partition, offset);
    const lockedUntilMs = Math.min(response.sentMs, sentMs + this.limits.lockMs);
    for (const other of leaderEpoch === undefined ? [] : deliveries) {
      if (other.leaderEpoch !== leaderEpoch || other.sentMs < receivedMs || other.receivedMs >= lockedUntilMs) continue;
      this.#report('SH2 exclusive record lock', other, `delivered to ${other.memberId} while ${memberId} held it`);
    }
    if (!response.isConfirmed) return;
    const { newestLeaderEpoch } = response;
    confirmations.push({ ...acknowledgement, newestLeaderEpoch, atMs: this.world.time.nowMs() });
  }

  /** Checks SH6 for a record that the share-partition start offset has passed. */
  finished(partition: number, offset: number): void {
    const { sent, deliveries } = this.#record(partition, offset);
    if (sent.has('accept') || this.#mayBeArchived(partition, offset)) return;
    const text = `neither accepted nor rejected, and finished after ${deliveries.length} deliveries`;
    this.#report('SH6 no record is skipped', { partition, offset }, text);
  }

  /** Checks SH7 for a record that has an entry in the dead-letter topic. */
  deadLettered(partition: number, offset: number): void {
    if (this.#mayBeArchived(partition, offset)) return;
    this.#report('SH7 dead letters', { partition, offset }, 'dead-lettered, but neither rejected nor at the limit');
  }

  /** Checks SH7 for a record that finished while the dead-letter topic was available but has no entry in it. */
  notDeadLettered(partition: number, offset: number): void {
    if (this.#record(partition, offset).sent.has('accept')) return;
    this.#report('SH7 dead letters', { partition, offset }, 'neither accepted nor dead-lettered');
  }

  #mayBeArchived(partition: number, offset: number): boolean {
    const { sent, deliveries } = this.#record(partition, offset);
    const attemptsMax = deliveries.length + (this.#lostFetches.get(partition) ?? 0);
    return sent.has('reject') || attemptsMax >= this.limits.deliveryCountLimit;
  }

  #checkRedelivery(delivery: Delivery, { delivery: before, type, atMs, newestLeaderEpoch }: Confirmation): void {
    const mayBeDeposed = (delivery.leaderEpoch ?? -1) < newestLeaderEpoch;
    if (mayBeDeposed || delivery.sentMs < atMs) return;
    const confirmed = `${type} of attempt ${before.deliveryCount} by ${before.memberId} was confirmed at ${atMs.toFixed(1)} ms`;
    const text = `attempt ${delivery.deliveryCount} went to ${delivery.memberId}, although the ${confirmed}`;
    if (type !== 'release') this.#report('SH1 no delivery after accept or reject', delivery, text);
    else if (delivery.deliveryCount <= before.deliveryCount) this.#report('SH3 delivery count grows', delivery, text);
  }

  #record(partition: number, offset: number): RecordHistory {
    const key = `${partition}:${offset}`;
    const record = this.#records.get(key) ?? { deliveries: [], confirmations: [], sent: new Set() };
    this.#records.set(key, record);
    return record;
  }

  #report(invariant: string, { partition, offset }: Pick<Delivery, 'partition' | 'offset'>, text: string): void {
    this.world.report(invariant, `partition ${partition}, offset ${offset}: ${text}`);
  }
}
