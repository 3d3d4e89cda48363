import type { Rpc } from '@milena/cluster-protocol';
import { failure, type Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import {
  changeDeadlineMs,
  requestChange,
  waitForChange,
  type ControllerCaller,
  type MetadataChange,
  type TimedChange,
} from './change-metadata';

/** Topics per controller request. Deciding, encoding and replaying them takes each node a few milliseconds. */
const TOPICS_PER_PART = 200;

/** A change of many topics, each of which succeeds or fails by itself. */
interface TopicsChange<Topic> extends TimedChange {
  readonly topics: readonly Topic[];
}

/** Some topics of a change, and the controller's response for them. */
export interface ChangedPart<Topic, Response> {
  readonly topics: readonly Topic[];
  readonly response: Result<Response>;
}

/**
 * Does what `changeMetadata` does, with one controller request for each part of the topics, so that no node handles all
 * of them in one step. Each part is one atomic batch, and has its own call id for retries. Topics with the same `keyOf`
 * are in one part, so that the controller sees their conflict. A part is sent when the one before it is committed. After
 * a failed request, the remaining parts are not sent, and get its error.
 */
export async function changeMetadataInParts<Request extends TopicsChange<unknown>, Response extends MetadataChange>(
  caller: { readonly broker: ControllerCaller; readonly trace: TraceContext | undefined },
  rpc: Rpc<Request, Response>,
  request: Request,
  keyOf: (topic: Request['topics'][number]) => unknown,
): Promise<readonly ChangedPart<Request['topics'][number], Response>[]> {
  const { broker } = caller;
  const deadlineMs = changeDeadlineMs(broker, request);
  const parts: ChangedPart<Request['topics'][number], Response>[] = [];
  let lastOffset = -1;
  let failed: Result<Response> | undefined;
  for (const topics of partsOf(request.topics, keyOf)) {
    const timeoutMs =
      parts.length === 0 ? request.timeoutMs : Math.floor(deadlineMs - broker.platform.clock.monotonicMs());
    if (parts.length > 0 && timeoutMs <= 0)
      failed ??= failure('REQUEST_TIMED_OUT', 'The request timed out before this topic was sent to the controller.');
    const response = failed ?? (await requestChange(caller, rpc, { ...request, topics, timeoutMs }));
    if (response.ok) lastOffset = Math.max(lastOffset, response.value.metadataOffset);
    else failed = response;
    parts.push({ topics, response });
  }
  await waitForChange(broker, lastOffset, deadlineMs);
  return parts;
}

function partsOf<Topic>(topics: readonly Topic[], keyOf: (topic: Topic) => unknown): readonly (readonly Topic[])[] {
  const parts: Topic[][] = [];
  const partByKey = new Map<unknown, Topic[]>();
  let open: Topic[] | undefined;
  for (const topic of topics) {
    const key = keyOf(topic);
    let part = partByKey.get(key);
    if (part === undefined) {
      if (open === undefined || open.length >= TOPICS_PER_PART) {
        open = [];
        parts.push(open);
      }
      part = open;
      partByKey.set(key, part);
    }
    part.push(topic);
  }
  return parts;
}
