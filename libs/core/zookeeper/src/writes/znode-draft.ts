import type { ZnodeChange, ZnodesEditor, ZnodesImage } from '@milena/metadata';

/** Base of provisional zxids, which are positions within a decision that has no log offset yet. */
const PROVISIONAL = 2 ** 52;

/** Returns the provisional zxid after the first `recordCount` records of a decision. */
export function provisionalZxid(recordCount: number): number {
  return PROVISIONAL + recordCount;
}

/** Converts a provisional zxid into the final one, given the offset of the decision's first record. */
export function settledZxid(zxid: number, baseOffset: number): number {
  return zxid < PROVISIONAL ? zxid : baseOffset + (zxid - PROVISIONAL);
}

export interface DraftLimits {
  /** Maximum total size of all znodes. */
  readonly sizeInBytesMax: number;
  /** Maximum size of the draft's changes in the log. */
  readonly changeBytesMax: number;
}

/** Uncommitted changes on top of a znode image. Each change sees the earlier ones. */
export class ZnodeDraft {
  readonly znodes: ZnodesEditor<ZnodesImage>;
  readonly #changes: ZnodeChange[] = [];
  #changeBytes = 0;

  constructor(
    image: ZnodesImage,
    private readonly moment: { readonly zxid: number; readonly timeMs: number },
    private readonly remaining: DraftLimits,
  ) {
    this.znodes = image.edit();
  }

  get changes(): readonly ZnodeChange[] {
    return this.#changes;
  }

  /** Upper bound on the size of the changes in the log. */
  get changeBytes(): number {
    return this.#changeBytes;
  }

  /** Discards all changes, because the request has failed. The draft must not be used afterwards. */
  abort(): void {
    this.#changes.length = 0;
  }

  /** Applies a change. Returns false if the change exceeds a limit; the caller must then abort the draft. */
  make(change: ZnodeChange): boolean {
    const { sizeInBytesMax, changeBytesMax } = this.remaining;
    const changeBytes = this.#changeBytes + bytesOf(change);
    const sizeBefore = this.znodes.sizeInBytes;
    this.znodes.change(change, this.moment);
    // A change that does not grow the tree is allowed above the limit, so that clients can free space.
    const isTooMuch = this.znodes.sizeInBytes > Math.max(sizeInBytesMax, sizeBefore);
    if (isTooMuch || changeBytes > changeBytesMax) return false;
    this.#changes.push(change);
    this.#changeBytes = changeBytes;
    return true;
  }
}

/** Encoding overhead of a change and of an ACL entry: lengths, tags and numbers. */
const FRAME_BYTES = { change: 64, entry: 24 };

/** Estimates the size of a change in the log. An expanded `auth` ACL can be much larger than in the request. */
function bytesOf(change: ZnodeChange): number {
  const data = 'data' in change ? (change.data?.length ?? 0) : 0;
  const acl = 'acl' in change ? change.acl : [];
  const entries = acl.reduce((sum, { scheme, id }) => sum + FRAME_BYTES.entry + Buffer.byteLength(scheme + id), 0);
  return FRAME_BYTES.change + Buffer.byteLength(change.path) + data + entries;
}
