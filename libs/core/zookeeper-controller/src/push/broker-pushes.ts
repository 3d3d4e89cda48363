import type { MetadataImage } from '@milena/metadata';
import type { ImageChange } from '../write/change-writes';
import type { PushedRecord, PushRequest, PushRoute, PushType } from './push-request';
import { changedRecords, wholeImage, type SortedRecord } from './pushed-records';

/** Records of one request: some hundred kilobytes. */
const PUSH_RECORDS_MAX = 2_000;

type Parcel = Pick<PushRequest, 'type' | 'records'>;

/** What one active controller tells one life of one broker. */
export class BrokerPushes {
  readonly #route: PushRoute;
  readonly #recordsMax: number;
  #told: MetadataImage | undefined;
  #sequence = 0;

  constructor(route: PushRoute, recordsMax: number = PUSH_RECORDS_MAX) {
    this.#route = route;
    this.#recordsMax = recordsMax;
  }

  /** The broker does not have what it was told: the next change tells it all there is. */
  startOver(): void {
    this.#told = undefined;
  }

  /**
   * The requests that bring the broker to `change.image`, made as they are asked for: all of them are to be sent, one after
   * the other, each again until it is answered. They say what changed; all there is, when the broker was not told of what
   * came before. So changes may be left out for a broker that is too slow for them. One that does not concern it is told too:
   * the broker says how far it has come.
   */
  *requests(change: ImageChange): Iterable<PushRequest> {
    const { delta, image } = change;
    const isFull = this.#told !== delta.base;
    this.#told = image;
    const records = isFull ? wholeImage(image, this.#route.brokerId) : changedRecords(change, this.#route.brokerId);
    const request = (parcel: Parcel, isLast: boolean): PushRequest => {
      const metadataOffset = image.provenance.offset;
      return { ...this.#route, ...parcel, sequence: this.#sequence++, isFull, isLast, metadataOffset };
    };
    let held: Parcel | undefined;
    for (const parcel of parcels(records, this.#recordsMax)) {
      if (held !== undefined) yield request(held, false);
      held = parcel;
    }
    yield request(held ?? { type: 'UpdateMetadata', records: [] }, true);
  }
}

/** Sorts records into parcels of bounded size; leaders come first, for their clients wait. */
function* parcels(records: Iterable<SortedRecord>, recordsMax: number): Iterable<Parcel> {
  const open: Record<PushType, PushedRecord[]> = { LeaderAndIsr: [], UpdateMetadata: [], StopReplica: [] };
  for (const { type, record } of records) {
    open[type].push(record);
    if (open[type].length < recordsMax) continue;
    yield { type, records: open[type] };
    open[type] = [];
  }
  for (const type of Object.keys(open) as PushType[]) if (open[type].length > 0) yield { type, records: open[type] };
}
