import type { DecisionPart } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { failure, maxOffset, NO_OFFSET, success, type Offset, type Result } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type { RequestOptions } from '../acting-controller';
import type { QuorumController } from '../quorum-controller';
import { OVERTAKEN } from './request-fence';

/** The options of `submitInParts`. */
export interface PartsOptions extends RequestOptions {
  /** The time for all parts. */
  readonly timeoutMs: number;
  /** The request stops between two parts if a later request for one of these resources has been admitted. */
  readonly yieldsOn: readonly string[];
}

/**
 * Commits the parts of a request one after the other, and serves other requests in between. After an error, the earlier
 * parts stay committed. Each part has a call id of its own, so a retry of the request continues behind them.
 */
export async function submitInParts<Response extends { readonly metadataOffset: Offset }>(
  controller: QuorumController,
  decideFirst: (image: MetadataImage) => DecisionPart<Response>,
  { yieldsOn, ...options }: PartsOptions,
): Promise<Result<Response>> {
  const deadlineMs = controller.nowMs() + options.timeoutMs;
  const fence = controller.requestFence.of(yieldsOn);
  const slicer = new TimeSlicer(controller.options.platform);
  let decidePart = decideFirst;
  let partOptions = options;
  let metadataOffset = NO_OFFSET;
  for (let index = 1; ; index++) {
    const decided: { part?: DecisionPart<Response> } = {};
    const result = await controller.submit((image) => (decided.part = decidePart(image)), partOptions);
    if (!result.ok) return result;
    metadataOffset = maxOffset(metadataOffset, result.value.metadataOffset);
    if (decided.part?.next === undefined) return success({ ...result.value, metadataOffset });
    decidePart = decided.part.next;
    // The parts that a retry finds committed wait for nothing.
    await slicer.pause();
    if (controller.requestFence.of(yieldsOn) !== fence) return failure('INVALID_UPDATE_VERSION', OVERTAKEN);
    const timeoutMs = Math.floor(deadlineMs - controller.nowMs());
    if (timeoutMs <= 0)
      return failure('REQUEST_TIMED_OUT', 'the request timed out after changing some of its partitions');
    partOptions = {
      ...options,
      timeoutMs,
      ...(options.callId !== undefined && { callId: `${index}/${options.callId}` }),
    };
  }
}
