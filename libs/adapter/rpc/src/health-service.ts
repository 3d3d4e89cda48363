import { create, toBinary, type DescMessage, type MessageShape } from '@bufbuild/protobuf';
import type { Server, ServerUnaryCall, ServerWritableStream, sendUnaryData } from '@grpc/grpc-js';
import {
  Health,
  HealthCheckResponse_ServingStatus as ServingStatus,
  HealthCheckRequestSchema,
  HealthCheckResponseSchema,
  HealthListRequestSchema,
  HealthListResponseSchema,
  type HealthCheckRequest,
  type HealthCheckResponse,
  type HealthListResponse,
} from '@milena/proto/health/v1/health';
import { failureStatus } from './failure-status';
import { decodeOpenRequest, methodPath } from './typed-service';

/** How often the serving status is polled for Watch calls. */
const WATCH_INTERVAL_MS = 50;
/**
 * Maximum length of the service name in a Watch call. The name is retained during the call and may have arrived
 * compressed.
 */
const NAME_CHARACTERS_MAX = 256;

type Serving = boolean | (() => boolean);

/** The gRPC health service (grpc.health.v1), which orchestrators and load balancers query. */
export interface HealthService {
  /**
   * Sets the status of a service, e.g. `milena.raft.v1.RaftService`, or of the server as a whole (the empty name).
   * `serving` is a value or a function that is polled.
   */
  setServing(service: string, serving: Serving): void;
  /** Adds Check, List and Watch to a server that does not listen yet. */
  register(grpc: Server): void;
}

type Watcher = ServerWritableStream<HealthCheckRequest, HealthCheckResponse>;

const encodeWith =
  <S extends DescMessage>(schema: S) =>
  (message: MessageShape<S>): Buffer =>
    Buffer.from(toBinary(schema, message));
const decodeWith =
  <S extends DescMessage>(schema: S) =>
  (bytes: Buffer): MessageShape<S> =>
    decodeOpenRequest(schema, bytes);

class ServingStates implements HealthService {
  readonly #states = new Map<string, Serving>([['', false]]);
  readonly #watchers = new Map<Watcher, ServingStatus>();
  #pollTimer: NodeJS.Timeout | undefined;

  setServing(service: string, serving: Serving): void {
    this.#states.set(service, serving);
    this.#notifyWatchers();
  }

  #status(service: string): ServingStatus {
    const serving = this.#states.get(service);
    if (serving === undefined) return ServingStatus.SERVICE_UNKNOWN;
    return (typeof serving === 'boolean' ? serving : serving()) ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  #notifyWatchers(): void {
    clearTimeout(this.#pollTimer);
    for (const watcher of [...this.#watchers.keys()]) this.#notifyWatcher(watcher);
    if (this.#watchers.size > 0) this.#pollTimer = setTimeout(() => this.#notifyWatchers(), WATCH_INTERVAL_MS).unref();
  }

  register(grpc: Server): void {
    const { check, list, watch } = Health.method;
    const encode = encodeWith(HealthCheckResponseSchema);
    const decode = decodeWith(HealthCheckRequestSchema);
    grpc.register(
      methodPath(check),
      (call: ServerUnaryCall<HealthCheckRequest, HealthCheckResponse>, respond: sendUnaryData<HealthCheckResponse>) =>
        this.#check(call.request.service, respond),
      encode,
      decode,
      'unary',
    );
    grpc.register(
      methodPath(list),
      (_call: unknown, respond: sendUnaryData<HealthListResponse>) => respond(null, this.#list()),
      encodeWith(HealthListResponseSchema),
      decodeWith(HealthListRequestSchema),
      'unary',
    );
    grpc.register(methodPath(watch), (call: Watcher) => this.#watch(call), encode, decode, 'serverStream');
  }

  #check(service: string, respond: sendUnaryData<HealthCheckResponse>): void {
    const status = this.#status(service);
    if (status === ServingStatus.SERVICE_UNKNOWN) {
      respond(failureStatus({ code: 'RESOURCE_NOT_FOUND', message: `unknown service ${JSON.stringify(service)}` }));
    } else {
      respond(null, create(HealthCheckResponseSchema, { status }));
    }
  }

  #list(): HealthListResponse {
    const statuses = Object.fromEntries([...this.#states.keys()].map((name) => [name, { status: this.#status(name) }]));
    return create(HealthListResponseSchema, { statuses });
  }

  #watch(call: Watcher): void {
    if (call.request.service.length > NAME_CHARACTERS_MAX)
      return void call.emit(
        'error',
        failureStatus({ code: 'INVALID_REQUEST', message: 'the service name is too long' }),
      );
    const forget = (): void => void this.#watchers.delete(call);
    call.on('cancelled', forget);
    call.on('close', forget);
    call.on('error', forget);
    this.#watchers.set(call, ServingStatus.UNKNOWN);
    if (this.#watchers.size === 1) this.#notifyWatchers();
    else this.#notifyWatcher(call);
  }

  /** Sends the serving status to a watcher if it has changed. */
  #notifyWatcher(watcher: Watcher): void {
    const status = this.#status(watcher.request.service);
    if (this.#watchers.get(watcher) === status) return;
    this.#watchers.set(watcher, status);
    watcher.write(create(HealthCheckResponseSchema, { status }));
  }
}

/** Creates a health service that reports NOT_SERVING for the server until `setServing` changes that. */
export function createHealthService(): HealthService {
  return new ServingStates();
}

/** The service name under which the gRPC health service reports the overall status of the server. */
export const OVERALL_HEALTH = '';
