import {
  createDelta,
  createSnapshotDelta,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
  type Provenance,
} from '@milena/metadata';
import {
  addOffset,
  failure,
  InvariantViolation,
  NO_EPOCH,
  NO_OFFSET,
  success,
  type Failure,
  type Offset,
  type Result,
} from '@milena/model';
import { changeRecords, inLogOrder } from './change-records';
import type { PushedRecord, PushRequest } from './push-request';

/** A complete pushed change, for the broker's metadata loader to apply. */
export interface PushedChange {
  /** Whether the records are a snapshot that replaces all earlier metadata, rather than a delta. */
  readonly isSnapshot: boolean;
  readonly records: readonly MetadataRecord[];
  /** Offset and epoch of the last record. */
  readonly last: Provenance;
}

/** No-op record that only advances the broker's metadata offset. */
const NO_OP_RECORD: MetadataRecord = { type: 'NoOpRecord' };

/**
 * Validates and assembles the push requests that a broker receives. Rejects requests with a stale controller epoch, a
 * stale broker epoch or an unexpected sequence number. A retry of the last request changes nothing and gets the same
 * response.
 */
export class PushInbox {
  readonly #brokerId: number;
  #controllerEpoch = NO_EPOCH;
  #brokerEpoch: Offset = NO_OFFSET;
  #sequence = 0;
  /** Records of the incomplete change, one array per request. */
  #gathered: (readonly PushedRecord[])[] = [];
  #image: MetadataImage = emptyImage;
  /** Whether the image reflects all pushes so far. If not, the controller must push a full image. */
  #isCurrent = false;
  /** Response to the last request, cached in case it is retried. */
  #lastResponse: Result<undefined> = success(undefined);

  constructor(brokerId: number) {
    this.#brokerId = brokerId;
  }

  /** Records that the broker has re-registered. Requests for an older broker epoch are rejected from now on. */
  registered(brokerEpoch: Offset): void {
    if (brokerEpoch > this.#brokerEpoch) this.#begin(this.#controllerEpoch, brokerEpoch);
  }

  /**
   * Accepts a push request, and returns the change if the request completes one. Fails with STALE_CONTROLLER_EPOCH,
   * STALE_BROKER_EPOCH, OUT_OF_ORDER_SEQUENCE_NUMBER if earlier requests are missing, or INVALID_RECORD if the change
   * does not apply to the current image; the next request must then start a full image.
   */
  take(request: PushRequest): Result<PushedChange | undefined> {
    const rejection = this.#validate(request);
    if (rejection !== undefined) return { ok: false, error: rejection };
    const { controllerEpoch, brokerEpoch, sequence } = request;
    if (controllerEpoch > this.#controllerEpoch || brokerEpoch > this.#brokerEpoch) {
      this.#begin(controllerEpoch, brokerEpoch);
    }
    if (sequence === this.#sequence - 1) return this.#lastResponse;
    this.#sequence += 1;
    this.#gathered.push(request.records);
    const taken = request.isLast ? this.#complete(request) : success(undefined);
    this.#lastResponse = taken.ok ? success(undefined) : taken;
    return taken;
  }

  #validate(request: PushRequest): Failure | undefined {
    const { controllerId, controllerEpoch, brokerId, brokerEpoch, sequence, isFull } = request;
    const reject = (code: Failure['code'], message: string): Failure => failure(code, message).error;
    if (brokerId !== this.#brokerId)
      return reject('INVALID_REQUEST', `request for broker ${brokerId} was sent to broker ${this.#brokerId}`);
    if (controllerEpoch < this.#controllerEpoch) {
      const message = `controller ${controllerId} has stale epoch ${controllerEpoch}; the current epoch is ${this.#controllerEpoch}`;
      return reject('STALE_CONTROLLER_EPOCH', message);
    }
    if (brokerEpoch < this.#brokerEpoch) {
      const message = `stale epoch ${brokerEpoch} for broker ${brokerId}; the current epoch is ${this.#brokerEpoch}`;
      return reject('STALE_BROKER_EPOCH', message);
    }
    const isNew = controllerEpoch > this.#controllerEpoch || brokerEpoch > this.#brokerEpoch;
    const next = isNew ? 0 : this.#sequence;
    const isExpected = sequence === next ? isFull || (!isNew && this.#isCurrent) : sequence === next - 1;
    if (isExpected) return undefined;
    return reject('OUT_OF_ORDER_SEQUENCE_NUMBER', `received sequence number ${sequence}, expected ${next}`);
  }

  #begin(controllerEpoch: number, brokerEpoch: Offset): void {
    this.#controllerEpoch = controllerEpoch;
    this.#brokerEpoch = brokerEpoch;
    this.#sequence = 0;
    this.#gathered = [];
    this.#isCurrent = false;
  }

  #complete(request: PushRequest): Result<PushedChange> {
    const pushed = this.#gathered.flat();
    this.#gathered = [];
    try {
      const change = this.#replay(request, pushed);
      this.#isCurrent = true;
      return success(change);
    } catch (error) {
      // Invalid input from the network must not crash the broker as an invariant violation.
      if (!(error instanceof InvariantViolation)) throw error;
      this.#isCurrent = false;
      return failure(
        'INVALID_RECORD',
        `broker ${this.#brokerId} cannot apply the change to its current metadata: ${error.message}`,
      );
    }
  }

  #replay(request: PushRequest, pushed: readonly PushedRecord[]): PushedChange {
    const { isFull: isSnapshot, metadataOffset: offset, controllerEpoch: epoch } = request;
    const last = { offset, epoch };
    const changes = isSnapshot ? inLogOrder(pushed) : [...changeRecords(this.#image, pushed)];
    const records = isSnapshot || changes.length > 0 ? changes : [NO_OP_RECORD];
    const delta = isSnapshot ? createSnapshotDelta(this.#image, last) : createDelta(this.#image);
    for (const [index, record] of records.entries()) {
      if (isSnapshot) delta.load(record);
      else delta.replay(record, addOffset(offset, index + 1 - records.length), epoch);
    }
    this.#image = delta.apply();
    return { isSnapshot, records, last };
  }
}
