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
} from '@milena/proto';
import { failureStatus } from './failure-status';
import { decodeOpenRequest, methodPath } from './typed-service';

/** How often states are asked for on behalf of watchers. */
const WATCH_INTERVAL_MS = 50;
/** A watcher's name is kept for as long as it watches, and may have come compressed. */
const NAME_CHARACTERS_MAX = 256;

type Serving = boolean | (() => boolean);

/** Whether services can do their work, as orchestrators and load balancers ask for it (grpc.health.v1). */
export interface HealthService {
  /** Sets the state of a service (`milena.raft.v1.RaftService`), or of the whole server (the empty name), or who is asked for it. */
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
  #asking: NodeJS.Timeout | undefined;

  setServing(service: string, serving: Serving): void {
    this.#states.set(service, serving);
    this.#tellAll();
  }

  #status(service: string): ServingStatus {
    const serving = this.#states.get(service);
    if (serving === undefined) return ServingStatus.SERVICE_UNKNOWN;
    return (typeof serving === 'boolean' ? serving : serving()) ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  #tellAll(): void {
    clearTimeout(this.#asking);
    for (const watcher of [...this.#watchers.keys()]) this.#tell(watcher);
    if (this.#watchers.size > 0) this.#asking = setTimeout(() => this.#tellAll(), WATCH_INTERVAL_MS).unref();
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
      respond(failureStatus({ code: 'RESOURCE_NOT_FOUND', message: `no service ${JSON.stringify(service)} here` }));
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
        failureStatus({ code: 'INVALID_REQUEST', message: 'no service has so long a name' }),
      );
    const forget = (): void => void this.#watchers.delete(call);
    call.on('cancelled', forget);
    call.on('close', forget);
    call.on('error', forget);
    this.#watchers.set(call, ServingStatus.UNKNOWN);
    if (this.#watchers.size === 1) this.#tellAll();
    else this.#tell(call);
  }

  /** Sends the state unless the watcher has it already. */
  #tell(watcher: Watcher): void {
    const status = this.#status(watcher.request.service);
    if (this.#watchers.get(watcher) === status) return;
    this.#watchers.set(watcher, status);
    watcher.write(create(HealthCheckResponseSchema, { status }));
  }
}

/** A health service that answers NOT_SERVING for the whole server until told otherwise. */
export function createHealthService(): HealthService {
  return new ServingStates();
}
