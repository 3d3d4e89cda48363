import type { Uuid } from '@milena/model';

/** A topic that exists. */
export interface KnownTopic {
  readonly id: Uuid;
  readonly name: string;
  readonly partitionCount: number;
}

/** The cluster's topics as of one moment. Immutable: what is looked up in pieces belongs together. */
export interface TopicsView {
  /** Grows with the metadata; two views of one version are alike. */
  readonly version: number;
  /** The last version in which a topic was created or an ACL changed, as far as that is known; never later than `version`. */
  readonly lastChangeVersion: number;
  byName(name: string): KnownTopic | undefined;
  byId(id: Uuid): KnownTopic | undefined;
  names(): Iterable<string>;
}
