import { AllowedHosts } from '@milena/authentication';
import type { NodeConfig } from '@milena/config';
import { withoutDynamicConfigs } from '@milena/config-schema';
import { admissionLimits, ConnectionAdmission } from '@milena/connection-admission';
import { endpointText, type Endpoint } from '@milena/model';
import {
  createGrpcServer,
  createHealthService,
  listenErrorText,
  OVERALL_HEALTH,
  type GrpcServer,
  type GrpcServerOptions,
} from '@milena/rpc';
import type { RoleOptions } from '../service-node';
import { createHttpServer, type HttpServer, type HttpServerOptions } from './http-server';

/** How long in-flight calls may take to complete when the listeners stop. */
const DRAIN_MS = 300;
/** Upper limit on the connections of each listener, even if `max.connections` is higher. */
const CONNECTIONS_MAX = { GRPC: 10_000, HTTP: 1_000 };

export interface ApiListenersOptions {
  readonly config: NodeConfig;
  readonly outputs: RoleOptions['outputs'];
  readonly endpoints: { readonly grpc: Endpoint; readonly http: Endpoint };
  readonly grpc: Pick<
    GrpcServerOptions,
    'handshake' | 'takesPlaintext' | 'identify' | 'admits' | 'maxReceiveBytes' | 'startsTraces'
  >;
  readonly http: Pick<HttpServerOptions, 'handshake' | 'healthChecks' | 'handle'>;
}

/**
 * The listeners GRPC and HTTP of a gateway or schema registry, with connection limits, the check of `Host` and `Origin`,
 * and the gRPC health service.
 */
export class ApiListeners {
  /** Register the gRPC services here before `start`. */
  readonly grpc: GrpcServer;
  readonly #http: HttpServer;
  readonly #health = createHealthService();

  constructor(private readonly options: ApiListenersOptions) {
    const { config, outputs, endpoints } = options;
    const hosts = { grpc: new AllowedHosts(config, 'GRPC'), http: new AllowedHosts(config, 'HTTP') };
    const admission = (listener: keyof typeof CONNECTIONS_MAX): ConnectionAdmission =>
      new ConnectionAdmission({
        listener,
        limits: admissionLimits(withoutDynamicConfigs(config.server), CONNECTIONS_MAX[listener]),
        ...outputs,
        ipThrottleMs: () => 0,
      });
    this.grpc = createGrpcServer({
      ...endpoints.grpc,
      ...outputs,
      ...options.grpc,
      admission: admission('GRPC'),
      checkHeaders: (headers) => hosts.grpc.rejection(headers),
      health: this.#health,
      admitsConnection: undefined,
    });
    this.#http = createHttpServer({
      ...endpoints.http,
      ...options.http,
      reject: (request, response) => hosts.http.reject(request, response),
      admission: admission('HTTP'),
      logger: outputs.logger,
    });
  }

  /** Binds both ports, and resolves to their addresses. Rejects with an error that names the address. */
  async start(): Promise<Record<'grpc' | 'http', string>> {
    const { grpc, http } = this.options.endpoints;
    return {
      grpc: endpointText(await this.grpc.start().catch((cause: unknown) => cannotListen(cause, grpc))),
      http: endpointText(await this.#http.start().catch((cause: unknown) => cannotListen(cause, http))),
    };
  }

  /** Sets the status that `grpc.health.v1` reports for the server, and for each of the named gRPC services. */
  setServing(services: Iterable<string>, isServing: boolean): void {
    for (const service of [OVERALL_HEALTH, ...services]) this.#health.setServing(service, isServing);
  }

  /** Lets in-flight calls complete for a limited time, then closes all connections. */
  async stop(): Promise<void> {
    await Promise.all([this.grpc.stop(DRAIN_MS), this.#http.stop(DRAIN_MS)]);
  }
}

function cannotListen(cause: unknown, endpoint: Endpoint): never {
  throw new Error(listenErrorText(cause, endpoint), { cause });
}
