import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import type { Clock } from '@milena/platform';
import { RestoreClusterResponseSchema } from '@milena/proto/admin/backup';

/** The report retains at most this many warnings of each kind. A lost bucket would give one for every partition. */
const WARNINGS_MAX = 200;
const PROGRESS_INTERVAL_MS = 1_000;
const PAGE_BYTES = 1024 * 1024;
const NAMES_MAX = 10;

type Report = NonNullable<MessageInitShape<typeof RestoreClusterResponseSchema>['report']>;

/** The messages of the RestoreCluster stream of one run, which gateways read page by page. */
export class RestoreReport {
  readonly #messages: Uint8Array[] = [];
  readonly #warnings = new Set<string>();
  readonly #losses = new Set<string>();
  #progress = { step: '', atMs: 0 };

  constructor(private readonly clock: Clock) {}

  get length(): number {
    return this.#messages.length;
  }

  get dataLossCount(): number {
    return this.#losses.size;
  }

  /** Returns the messages from `position` on, or as many as fit into a response. */
  page(position: number): readonly Uint8Array[] {
    let end = position;
    for (let bytes = 0; end < this.#messages.length && bytes < PAGE_BYTES; end += 1)
      bytes += this.#messages[end]?.length ?? 0;
    return this.#messages.slice(position, end);
  }

  add(report: Report): void {
    this.#messages.push(toBinary(RestoreClusterResponseSchema, create(RestoreClusterResponseSchema, { report })));
  }

  progress(step: string, doneCount = 0, totalCount = 0): void {
    const atMs = this.clock.monotonicMs();
    if (step === this.#progress.step && atMs - this.#progress.atMs < PROGRESS_INTERVAL_MS) return;
    this.#progress = { step, atMs };
    this.add({ case: 'progress', value: { step, doneCount, totalCount } });
  }

  /** Reports something that is not restored as it was. A restore repeats the steps of its dry run, but no warning. */
  warn(message: string, { dataLoss = false } = {}): void {
    const reported = dataLoss ? this.#losses : this.#warnings;
    if (reported.has(message)) return;
    reported.add(message);
    if (reported.size > WARNINGS_MAX + 1) return;
    const shown = reported.size > WARNINGS_MAX ? 'Further warnings of this kind are left out.' : message;
    this.add({ case: 'warning', value: { message: shown, dataLoss } });
  }

  /** Reports one warning about several topics, groups or users, unless there are none. */
  warnAbout(names: readonly string[], message: string): void {
    if (names.length > 0) this.warn(`${message}: ${namesText(names)}.`);
  }
}

/** Lists the first few names in alphabetical order, and counts the rest. */
export function namesText(names: readonly string[]): string {
  const shown = [...names].sort().slice(0, NAMES_MAX).join(', ');
  return names.length > NAMES_MAX ? `${shown} and ${names.length - NAMES_MAX} more` : shown;
}
