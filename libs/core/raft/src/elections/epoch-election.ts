type Vote = 'granted' | 'rejected' | 'failed' | 'pending';

/**
 * Counts the votes of one election round, among the voters at its start.
 *
 * The outcomes `won` and `lost` are final. `stalled` is a hint: at least one voter rejected, and a majority is possible
 * only with voters whose requests failed. Those requests are retried.
 */
export class EpochElection {
  private readonly votes: Map<number, Vote>;

  /** The candidate votes for itself, if it is a voter. */
  constructor(
    voterIds: readonly number[],
    readonly selfId: number,
    private readonly majority: number,
  ) {
    this.votes = new Map(voterIds.map((id) => [id, 'pending']));
    if (this.votes.has(selfId)) this.votes.set(selfId, 'granted');
  }

  /** Records a voter's response. Only its first response counts; unknown voter ids are ignored. */
  record(voterId: number, granted: boolean): void {
    const vote = this.votes.get(voterId);
    if (vote === 'pending' || vote === 'failed') this.votes.set(voterId, granted ? 'granted' : 'rejected');
  }

  /** Marks a voter's vote as granted, overriding any earlier response. Only for pre-votes, which are not binding. */
  recount(voterId: number): void {
    if (this.votes.has(voterId)) this.votes.set(voterId, 'granted');
  }

  /** Records that a request to a voter failed. The voter's response to a retry still counts. */
  recordFailure(voterId: number): void {
    if (this.votes.get(voterId) === 'pending') this.votes.set(voterId, 'failed');
  }

  get outcome(): 'won' | 'lost' | 'stalled' | 'open' {
    const granted = this.idsWith('granted').length;
    if (granted >= this.majority) return 'won';
    const pending = this.idsWith('pending').length;
    const failed = this.idsWith('failed').length;
    if (granted + pending + failed < this.majority) return 'lost';
    return this.idsWith('rejected').length > 0 && granted + pending < this.majority ? 'stalled' : 'open';
  }

  get grantingIds(): readonly number[] {
    return this.idsWith('granted');
  }

  /** Ids of the voters that have not responded yet. */
  get unrecordedIds(): readonly number[] {
    return [...this.idsWith('pending'), ...this.idsWith('failed')];
  }

  private idsWith(wanted: Vote): readonly number[] {
    return [...this.votes].filter(([, vote]) => vote === wanted).map(([id]) => id);
  }
}
