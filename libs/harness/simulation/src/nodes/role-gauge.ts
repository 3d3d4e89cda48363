import { noMeter, type Meter, type ReadMetric } from '@milena/platform';

const STATE_GAUGE = 'kafka_server_raftmetrics_current_state';
const VOTE_GAUGE = 'kafka_server_raftmetrics_current_vote';

/** A meter that retains only the gauges for a node's Raft role and its current vote. */
export class RoleGauge {
  #read: ReadMetric | undefined;
  #readVote: ReadMetric | undefined;
  readonly meter: Meter = {
    ...noMeter,
    gauge: (name, _help, read) => {
      if (name === STATE_GAUGE) this.#read = read;
      if (name === VOTE_GAUGE) this.#readVote = read;
    },
  };

  /** Returns Kafka's name of the Raft role; `unknown` before the node has started. */
  role(): string {
    const samples = this.#read?.();
    if (samples === undefined || typeof samples === 'number') return 'unknown';
    return samples[0]?.labels['current_state'] ?? 'unknown';
  }

  /** Returns the node voted for in the current epoch; -1 for none. */
  votedId(): number {
    const voted = this.#readVote?.();
    return typeof voted === 'number' ? voted : -1;
  }
}
