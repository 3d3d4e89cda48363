import { randomUuid } from '@milena/model';
import { noMeter } from '@milena/platform';
import type { FetchResponse } from '@milena/raft';
import type { OpenedMetadataLog } from './log/open-metadata-log';
import { endPendingRepair } from './log/pending-repair';
import type { RaftDriverOptions } from './raft-driver-options';
import { createRaftPump, type RaftPump } from './raft-pump';
import type { RaftPumpOptions } from './raft-pump-options';
import { UnusableMetadataLog } from './log/unusable-metadata-log';

/** Describes the committed records that are missing from the local metadata log. */
export type LostRecords = NonNullable<OpenedMetadataLog['lost']>;

export interface LogRepairOptions {
  /** The pump options that this node uses in normal operation. */
  readonly pump: RaftPumpOptions;
  readonly dir: string;
  readonly lost: LostRecords;
  /** Called when the log is complete and durable again, and the repair's pump is closed. */
  onRepaired(): void;
}

/**
 * Repairs a metadata log that lost committed records, by fetching them as an observer with a random directory id. The
 * node neither votes nor starts elections, and its fetches acknowledge nothing. Once it has caught up with a leader,
 * which voters with intact logs elected, it has everything it may ever have acknowledged and can rejoin under its own
 * identity.
 */
export class LogRepair {
  /** The pump that fetches the records. The caller starts it. */
  readonly pump: RaftPump;
  #isEnding = false;
  #ended: Promise<void> = Promise.resolve();

  constructor(private readonly options: LogRepairOptions) {
    this.pump = createRaftPump({
      ...options.pump,
      driver: withoutVote(options.pump.driver),
      mark: undefined,
      onFetched: (response) => this.#fetched(response),
    });
  }

  /** Whether the log has caught up and the node is about to rejoin under its own identity. */
  get isEnding(): boolean {
    return this.#isEnding;
  }

  /** Resolves once the final steps of the repair, if they have begun, are complete. */
  idle(): Promise<void> {
    return this.#ended;
  }

  #fetched(response: FetchResponse): void {
    if (this.#isEnding || !isCaughtUp(response)) return;
    this.#isEnding = true;
    this.#ended = this.#end().catch((error: unknown) => this.options.pump.onFatal(error));
  }

  async #end(): Promise<void> {
    const { dir, lost, pump } = this.options;
    const { log, driver } = pump;
    if (log.logEndOffset < lost.committed) {
      const reason = `the leader's log ends at offset ${log.logEndOffset}, but this node had committed records up to offset ${lost.committed}`;
      throw new UnusableMetadataLog(dir, reason);
    }
    await this.pump.close();
    await log.flush();
    await endPendingRepair(driver.platform.disk, dir);
    this.options.onRepaired();
  }
}

/** Returns the driver options for running this node as an observer with a random directory id. */
function withoutVote(options: RaftDriverOptions): RaftDriverOptions {
  const { endpoint: _endpoint, autoJoin: _autoJoin, platform, ...rest } = options;
  const directoryId = randomUuid((count) => platform.random.bytes(count));
  return { ...rest, platform: { ...platform, meter: noMeter }, role: 'observer', directoryId };
}

/** Whether a Fetch response shows that this node had caught up with the leader's log. */
function isCaughtUp({ error, records, divergingEpoch, snapshotId }: FetchResponse): boolean {
  return error === 'NONE' && records.length === 0 && divergingEpoch === undefined && snapshotId === undefined;
}
