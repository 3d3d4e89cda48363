import type { BrokerSessions, ControllerDefaults, Decision } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { CallOrigin } from '@milena/platform';
import type { ControllerServerOptions } from './controller-server-options';
import type { ControllerEvent, EventTrace } from './tracing/event-trace';

/** Options of an operation submitted to the controller: its name, its origin, and how long to wait for the commit. */
export interface RequestOptions extends CallOrigin {
  readonly operation: string;
  readonly timeoutMs?: number;
  /** The trace to record the operation in if it has no `trace` and writes records. */
  // eslint-disable-next-line house/required-callbacks -- the trace of one request, like `trace`, and not a port
  readonly event?: EventTrace | undefined;
}

/** The view of the controller that its background tasks use. The members are documented on QuorumController. */
export interface ActingController {
  readonly options: ControllerServerOptions;
  readonly defaults: ControllerDefaults;
  readonly sessions: BrokerSessions;
  readonly latestImage: MetadataImage;
  readonly committedImage: MetadataImage;
  readonly isActive: boolean;
  readonly lastAppendMs: number;
  nowMs(): number;
  submit<Response>(
    decideOn: (image: MetadataImage) => Decision<Response>,
    options: RequestOptions,
  ): Promise<Result<Response>>;
  submitInBackground(
    operation: string,
    decideOn: (image: MetadataImage) => Decision<unknown>,
    event?: ControllerEvent,
  ): void;
}
