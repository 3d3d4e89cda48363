import type { ZnodeChange, ZnodesImage } from '@milena/metadata';

/** From here on a zxid is a place in a decision, and not yet one in the log. */
const PROVISIONAL = 2 ** 52;

/** The zxid of the newest change once a decision has so many records. */
export function provisionalZxid(recordCount: number): number {
  return PROVISIONAL + recordCount;
}

/** What a zxid turns out to be once the decision's first record stands at `baseOffset`. */
export function settledZxid(zxid: number, baseOffset: number): number {
  return zxid < PROVISIONAL ? zxid : baseOffset + (zxid - PROVISIONAL);
}

/** What there is room for. */
export interface DraftRoom {
  /** What all znodes together may take. */
  readonly sizeInBytesMax: number;
  /** What the changes may take in the log. */
  readonly changeBytesMax: number;
}

/** Changes that are being decided, on top of what is there: each sees those before it. */
export class ZnodeDraft {
  readonly #changes: ZnodeChange[] = [];
  #changeBytes = 0;

  constructor(
    private image: ZnodesImage,
    private readonly moment: { readonly zxid: number; readonly timeMs: number },
    private readonly room: DraftRoom,
  ) {}

  get znodes(): ZnodesImage {
    return this.image;
  }

  get changes(): readonly ZnodeChange[] {
    return this.#changes;
  }

  /** What the changes take in the log at most. */
  get changeBytes(): number {
    return this.#changeBytes;
  }

  /** A draft of its own on top of this one, to be adopted when all of it may be done. */
  attempt(): ZnodeDraft {
    const changeBytesMax = this.room.changeBytesMax - this.#changeBytes;
    return new ZnodeDraft(this.image, this.moment, { ...this.room, changeBytesMax });
  }

  adopt({ znodes, changes, changeBytes }: ZnodeDraft): void {
    this.image = znodes;
    for (const change of changes) this.#changes.push(change);
    this.#changeBytes += changeBytes;
  }

  /** Makes a change if there is room for it; otherwise says false, and all is as it was. */
  make(change: ZnodeChange): boolean {
    const { sizeInBytesMax, changeBytesMax } = this.room;
    const changeBytes = this.#changeBytes + bytesOf(change);
    const next = this.image.changed(change, this.moment);
    // What takes nothing more is allowed where there is no room: how else would there be any again?
    const isTooMuch = next.sizeInBytes > Math.max(sizeInBytesMax, this.image.sizeInBytes);
    if (isTooMuch || changeBytes > changeBytesMax) return false;
    this.image = next;
    this.#changes.push(change);
    this.#changeBytes = changeBytes;
    return true;
  }
}

/** Beside what a change and an entry say, for their lengths, tags and numbers. */
const FRAME_BYTES = { change: 64, entry: 24 };

/** What `auth` stands for can be much longer in the log than in the request. */
function bytesOf(change: ZnodeChange): number {
  const data = 'data' in change ? (change.data?.length ?? 0) : 0;
  const acl = 'acl' in change ? change.acl : [];
  const entries = acl.reduce((sum, { scheme, id }) => sum + FRAME_BYTES.entry + Buffer.byteLength(scheme + id), 0);
  return FRAME_BYTES.change + Buffer.byteLength(change.path) + data + entries;
}
