import type { ZnodeChange, ZnodesEditor, ZnodesImage } from '@milena/metadata';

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
  readonly znodes: ZnodesEditor<ZnodesImage>;
  readonly #changes: ZnodeChange[] = [];
  #changeBytes = 0;

  constructor(
    image: ZnodesImage,
    private readonly moment: { readonly zxid: number; readonly timeMs: number },
    private readonly room: DraftRoom,
  ) {
    this.znodes = image.edit();
  }

  get changes(): readonly ZnodeChange[] {
    return this.#changes;
  }

  /** What the changes take in the log at most. */
  get changeBytes(): number {
    return this.#changeBytes;
  }

  /** Discards all changes, because the request has failed. The draft must not be used afterwards. */
  abort(): void {
    this.#changes.length = 0;
  }

  /** Makes a change. Returns false if the change exceeds a limit; the caller must then abort the draft. */
  make(change: ZnodeChange): boolean {
    const { sizeInBytesMax, changeBytesMax } = this.room;
    const changeBytes = this.#changeBytes + bytesOf(change);
    const sizeBefore = this.znodes.sizeInBytes;
    this.znodes.change(change, this.moment);
    // What takes nothing more is allowed where there is no room: how else would there be any again?
    const isTooMuch = this.znodes.sizeInBytes > Math.max(sizeInBytesMax, sizeBefore);
    if (isTooMuch || changeBytes > changeBytesMax) return false;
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
