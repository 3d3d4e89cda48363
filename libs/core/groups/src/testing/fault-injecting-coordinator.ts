import { decodeCoordinatorRecord, encodeCoordinatorRecord, GroupsImage } from '@milena/group-metadata';
import { silentLogger, type Random } from '@milena/platform';
import { GroupCoordinator } from '../group-coordinator';
import type { StreamsGroupTimes } from '../group-settings';
import type { Moment } from '../moment';
import type { RequestedWrite } from '../outbox';
import type { TopicsView } from '../topics-view';
import { CONSUMER_GROUPS, CONSUMER_TIMES, SHARE_SETTINGS, STREAMS_GROUPS, STREAMS_TIMES } from './fixtures';

const SETTINGS = {
  initialRebalanceDelayMs: 0,
  sessionTimeoutMinMs: 1,
  sessionTimeoutMaxMs: 60_000,
  membersMax: 10,
  offsetMetadataMax: 10,
  offsetsRetentionMs: 1e9,
  retentionCheckMs: 1e9,
  consumerGroups: CONSUMER_GROUPS,
  streamsGroups: STREAMS_GROUPS,
};

/**
 * A coordinator for randomized tests. It commits writes a few at a time, and a failover loses a random suffix of the
 * rest.
 */
export class FaultInjectingCoordinator {
  nowMs = 0;
  #held: { readonly write: RequestedWrite; readonly image: GroupsImage }[] = [];
  #latest = GroupsImage.empty;
  #committed = GroupsImage.empty;
  #coordinator: GroupCoordinator;

  constructor(
    private readonly random: Random,
    private readonly topics: () => TopicsView,
    private readonly streamsTimes: () => StreamsGroupTimes = () => STREAMS_TIMES,
  ) {
    this.#coordinator = this.#begin();
  }

  get groups(): GroupCoordinator {
    return this.#coordinator;
  }

  get latest(): GroupsImage {
    return this.#latest;
  }

  get committed(): GroupsImage {
    return this.#committed;
  }

  get now(): Moment {
    return { monotonicMs: this.nowMs, wallMs: this.nowMs };
  }

  advance(): void {
    this.#coordinator.advance(this.now);
  }

  commitSome(): void {
    for (const { write, image } of this.#held.splice(0, 1 + this.random.below(3))) {
      this.#committed = image;
      write.settled(undefined, this.now);
    }
  }

  commitAll(): void {
    while (this.#held.length > 0) this.commitSome();
  }

  failover(): void {
    const survivors = this.random.below(this.#held.length + 1);
    const lost = this.#held.splice(0);
    for (const { image } of lost.slice(0, survivors)) this.#committed = image;
    this.#coordinator.close(this.now);
    for (const { write } of lost) write.settled('NOT_COORDINATOR', this.now);
    this.#held = [];
    this.#latest = this.#committed;
    this.#coordinator = this.#begin();
  }

  #begin(): GroupCoordinator {
    const coordinator: GroupCoordinator = new GroupCoordinator({
      settings: SETTINGS,
      consumerTimes: () => CONSUMER_TIMES,
      streamsTimes: () => this.streamsTimes(),
      shareSettings: () => SHARE_SETTINGS,
      topics: () => this.topics(),
      logger: silentLogger,
      image: () => this.#latest,
      newMemberId: (prefix) => prefix,
      outputs: {
        write: (write) => {
          if (this.#coordinator !== coordinator) return;
          const records = write.records.map((record) => decodeCoordinatorRecord(encodeCoordinatorRecord(record)));
          this.#latest = this.#latest.replay(records);
          this.#held.push({ write, image: this.#latest });
        },
        count: () => undefined,
        onRebalanceStep: undefined,
      },
    });
    coordinator.load(this.now);
    return coordinator;
  }
}
