import { endpointText, randomUuid, type Endpoint } from '@milena/model';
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
 *
 * An initial voter that was formatted with `verifiesNewQuorum` starts in the same way, because it may replace a lost
 * disk. It also joins once every other initial voter has responded in epoch 0, which proves that no election has begun
 * (decision 105).
 */
export class LogRepair {
  /** The pump that fetches the records. The caller starts it. */
  readonly pump: RaftPump;
  /** Whether this node has neither records nor an epoch, as after formatting. */
  readonly isNew: boolean;
  /** The addresses of the other initial voters that have not responded in epoch 0. */
  readonly #unconfirmed: Set<string>;
  #isEnding = false;
  #ended: Promise<void> = Promise.resolve();

  constructor(private readonly options: LogRepairOptions) {
    const { restored, bootstrap, driver } = options.pump;
    this.isNew = restored.leaderEpoch === 0 && options.lost.logEnd === 0;
    const others = bootstrap.voters.voters.filter(({ key }) => key.id !== driver.nodeId);
    this.#unconfirmed = new Set(others.map(({ endpoint }) => endpointText(endpoint)));
    this.pump = createRaftPump({
      ...options.pump,
      driver: withoutVote(driver),
      mark: undefined,
      onFetched: (response, from) => this.#fetched(response, from),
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

  #fetched(response: FetchResponse, from: Endpoint): void {
    if (this.#isEnding || !(isCaughtUp(response) || this.#provesNewQuorum(response, from))) return;
    this.#isEnding = true;
    this.#ended = this.#end().catch((error: unknown) => this.options.pump.onFatal(error));
  }

  /** Counts a response in epoch 0. Returns whether it came from the last of the other initial voters. */
  #provesNewQuorum({ error, epoch }: FetchResponse, from: Endpoint): boolean {
    if (!this.isNew || error !== 'NOT_LEADER_OR_FOLLOWER' || epoch !== 0) return false;
    return this.#unconfirmed.delete(endpointText(from)) && this.#unconfirmed.size === 0;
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
