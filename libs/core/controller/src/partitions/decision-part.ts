import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import { NO_OFFSET, type Offset, type Result } from '@milena/model';
import type { Decision } from '../decision';

/** Partition changes in one batch of an admin request. Every node applies a batch in one step of its event loop. */
export const CHANGES_PER_PART = 1_000;

/**
 * One batch of a request whose partitions succeed or fail independently. Every part but the last has records, so the
 * controller remembers its image, and a retry of the request is divided into the same parts.
 */
export interface DecisionPart<Response> extends Decision<Response> {
  /** Decides the next part on a later image; call it at most once. Undefined in the last part, which has the response. */
  readonly next: ((image: MetadataImage) => DecisionPart<Response>) | undefined;
}

/** The result of a request for one partition. */
export interface PartitionOutcome {
  readonly partition: number;
  readonly result: Result<null>;
}

/** The per-partition results of a request, in request order. */
export interface PartitionOutcomes {
  readonly topics: readonly { readonly name: string; readonly partitions: readonly PartitionOutcome[] }[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** Yields the records of each full part and resumes with the next image. Returns the last records and all results. */
export type PartitionDecisions = Generator<
  readonly MetadataRecord[],
  { readonly records: readonly MetadataRecord[]; readonly topics: PartitionOutcomes['topics'] },
  MetadataImage
>;

/** Runs `decisions` to the end of the next part. */
export function nextPart(decisions: PartitionDecisions, image: MetadataImage): DecisionPart<PartitionOutcomes> {
  const step = decisions.next(image);
  const { records, topics } = step.done === true ? step.value : { records: step.value, topics: [] };
  return {
    records,
    respond: (appended) => ({ topics, metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
    next: step.done === true ? undefined : (later) => nextPart(decisions, later),
  };
}
