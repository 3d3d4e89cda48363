import { decide } from '@milena/controller';
import type { BrokerRegistration, MetadataRecord } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { ReplayedBatch } from '@milena/replicated-state';
import type { ActingController } from './acting-controller';

/** A consent is recorded again when this fraction of its validity has passed. */
const REFRESH_FRACTION = 1 / 4;

/** A consent that a standby has read from the metadata log. */
export interface InheritedConsent {
  readonly broker: Pick<BrokerRegistration, 'id' | 'epoch'>;
  /** Epoch of the controller that recorded the consent. */
  readonly controllerEpoch: number;
  /** Monotonic time until which the consent may be relied on. */
  readonly endMs: number;
}

/**
 * Passes the consent to fast fencing of the broker on the active controller's node to the next controller, through the
 * metadata log (decision 69). That broker dies with its controller, so it cannot consent to the next one itself.
 */
export class ConsentHandover {
  #inherited: InheritedConsent | undefined;
  /** The latest consent that this node appended, until a later withdrawal is committed. */
  #recorded: { refreshMs: number } | undefined;

  constructor(private readonly controller: ActingController & { readonly isReady: boolean }) {}

  /**
   * Records in the log what a heartbeat says, if it is from the broker of this node. Returns the commit of a withdrawal,
   * which the response must wait for: until then the next controller may still act on the consent.
   */
  heartbeat(broker: BrokerRegistration, hasConsented: boolean): Promise<Result<void>> | undefined {
    const { controller } = this;
    const { nodeId, metadataLog } = controller.options;
    if (broker.id !== nodeId) return undefined;
    if (!hasConsented) return this.#recorded === undefined ? undefined : this.#withdraw(broker);
    const nowMs = controller.nowMs();
    if (nowMs < (this.#recorded?.refreshMs ?? nowMs) || metadataLog.describe().voters.length < 2) return undefined;
    // The broker abides by its consent for a whole session timeout. The other half allows for delays.
    const validMs = Math.floor(controller.sessions.sessionTimeoutMs / 2);
    this.#recorded = { refreshMs: nowMs + validMs * REFRESH_FRACTION };
    controller.submitInBackground('record a consent', () => decide([consentRecord(broker, validMs)], undefined));
    return undefined;
  }

  /** Call for every replayed batch. */
  noteReplayed({ records, epoch }: ReplayedBatch<MetadataRecord>): void {
    const { nodeId, metadataLog } = this.controller.options;
    for (const record of records) {
      if (record.type === 'PartitionChangeRecord' && record.leader !== undefined) {
        // A consent does not cover a leadership that the broker gained later. See FastFencing.noteAppended.
        if (record.leader === this.#inherited?.broker.id) this.forget();
        if (record.leader === nodeId && this.#recorded !== undefined) this.#recorded.refreshMs = -Infinity;
      }
      if (record.type !== 'NoOpRecord' || record.fastFencingConsent === undefined) continue;
      const { brokerId, brokerEpoch, validMs } = record.fastFencingConsent;
      if (validMs === 0) this.forget();
      // A record may be arbitrarily old if it is replayed at startup, or is committed only by a later leader.
      else if (brokerId !== nodeId && metadataLog.leader().epoch === epoch && this.controller.isReady) {
        const endMs = this.controller.nowMs() + validMs;
        this.#inherited = { broker: { id: brokerId, epoch: brokerEpoch }, controllerEpoch: epoch, endMs };
      }
    }
  }

  /** Drops the consent that was read from the log. Call when a snapshot replaces records, which may withdraw it. */
  forget(): void {
    this.#inherited = undefined;
  }

  /** Takes the consent that the controller of `epoch` inherits. A controller in between may have had it withdrawn. */
  take(epoch: number | undefined): InheritedConsent | undefined {
    const inherited = this.#inherited;
    this.forget();
    return inherited !== undefined && inherited.controllerEpoch + 1 === epoch ? inherited : undefined;
  }

  async #withdraw(broker: BrokerRegistration): Promise<Result<void>> {
    const withdrawn = { refreshMs: -Infinity };
    this.#recorded = withdrawn;
    const decision = decide([consentRecord(broker, 0)], undefined);
    const outcome = await this.controller.submit(() => decision, { operation: 'withdraw a consent' });
    if (outcome.ok && this.#recorded === withdrawn) this.#recorded = undefined;
    return outcome;
  }
}

function consentRecord({ id, epoch }: BrokerRegistration, validMs: number): MetadataRecord {
  return { type: 'NoOpRecord', fastFencingConsent: { brokerId: id, brokerEpoch: epoch, validMs } };
}
