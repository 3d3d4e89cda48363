import type { Socket } from 'node:net';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { AuditLog } from '@milena/audit-log';
import { SaslAuthenticator, PasswordVerifier } from '@milena/authentication';
import { servicesUseTls, type NodeConfig } from '@milena/config';
import type { SharedPort } from '@milena/connection-admission';
import { endpointText, type Endpoint } from '@milena/model';
import type { CallContext, Logger } from '@milena/platform';
import type { GrpcConnectorOptions, GrpcServerOptions } from '@milena/rpc';
import {
  mayCall,
  principalMapper,
  REGISTRY_PRINCIPAL,
  roleUri,
  serverRole,
  SERVICE_CALLERS,
  type Audit,
} from '@milena/security';
import {
  clientOptions,
  createHandshake,
  KeyStores,
  openHttpsStores,
  requireServerUri,
  type Handshake,
  type SslKeys,
} from '@milena/tls';
import { callingListener, checkOwnRoles } from './check-own-roles';

const SERVICE_TLS_VERSION = 'TLSv1.3';

/**
 * Provides TLS, SASL and the audit log for the listeners and outgoing connections of one process. If a listener's
 * security configuration is unusable, methods throw an error that names the listener.
 */
export class NodeSecurity {
  readonly auditLog: AuditLog;
  readonly audit: Audit;
  readonly #passwords = new PasswordVerifier();
  /** The stores of each TLS listener in use. Several instances for one listener read the same files. */
  readonly #storesByListener = new Map<string, KeyStores>();

  constructor(
    readonly config: NodeConfig,
    private readonly logger: Logger,
  ) {
    this.auditLog = new AuditLog({
      file: config.server.string('audit.log.file') || undefined,
      principalBytesPerHour: config.server.number('audit.log.principal.bytes.per.hour'),
      logger,
      nowMs: () => performance.now(),
    });
    this.audit = this.auditLog.note;
  }

  /** The TLS handshake of a client listener; undefined if the listener has no TLS. `protocols` are offered by ALPN. */
  handshake(listener: string, protocols?: readonly string[]): Handshake | undefined {
    const { hasTls, clientAuth } = this.config.security(listener);
    if (!hasTls) return undefined;
    return withListenerInErrors(listener, () => {
      const principalOf = this.#principalMapper(listener);
      return createHandshake({
        stores: this.#clientListenerStores(listener),
        clientAuth,
        ...(protocols && { protocols }),
        principalOf,
        onRejected: this.#onHandshakeFailure(listener),
        wallMs: Date.now,
      });
    });
  }

  /** When the first certificate of each store of each TLS listener expires. */
  certificateExpiries(): readonly { readonly listener: string; readonly store: string; readonly expiresMs: number }[] {
    return [...this.#storesByListener].flatMap(([listener, stores]) =>
      stores.expiries().map((expiry) => ({ listener, ...expiry })),
    );
  }

  /** The SASL authenticator of a listener; undefined if the listener has no SASL. */
  saslAuthenticator(listener: string): SaslAuthenticator | undefined {
    const security = this.config.security(listener);
    if (!security.hasSasl) return undefined;
    return new SaslAuthenticator(security, {
      passwords: this.#passwords,
      audit: this.audit,
      logger: this.logger,
      openKeyStores: (options) => openHttpsStores(options, this.logger.child({ listener })),
    });
  }

  /**
   * The gRPC server options of a controller or inter-broker listener. With TLS, callers must present a certificate, and
   * each RPC requires a role in that certificate.
   */
  serverOptions(
    listener: string,
  ): Pick<GrpcServerOptions, 'handshake' | 'takesPlaintext' | 'admitsConnection' | 'admits'> {
    if (!servicesUseTls(this.config, listener)) {
      if (this.config.security(listener).hasSasl)
        this.logger.warn('inter-broker requests are not authenticated: SASL applies to Kafka clients only', {
          listener,
        });
      return { handshake: undefined, admits: undefined, admitsConnection: undefined };
    }
    const takesPlaintext = this.config.server.string('inter.service.plaintext') !== 'refused';
    return {
      handshake: withListenerInErrors(listener, () => this.#sharedHandshake(listener)),
      admitsConnection: ({ socket, principal }) => {
        if (principal === undefined) return this.#reject(listener, socket, 'the caller has no trusted certificate');
        if ((socket as TLSSocket).getProtocol() !== SERVICE_TLS_VERSION)
          return this.#reject(listener, socket, `services must use ${SERVICE_TLS_VERSION}`);
        return true;
      },
      takesPlaintext,
      admits: (api, caller) => {
        if (caller.tls === undefined ? takesPlaintext : mayCall(caller.tls.uris, api)) return true;
        this.#auditDenial(listener, api, caller);
        return false;
      },
    };
  }

  /**
   * The gRPC server options of a client listener that also serves RPCs between services, as GRPC of a schema registry
   * does. If services use TLS, the listener has their keystore and truststore, so that a CA which is trusted only for
   * users cannot grant a role. Otherwise it accepts plaintext for the RPCs between services.
   */
  mixedServerOptions(listener: string): Pick<GrpcServerOptions, 'handshake' | 'takesPlaintext' | 'admits'> {
    const { hasTls, clientAuth } = this.config.security(listener);
    const calling = callingListener(this.config);
    const takesPlaintext = calling === undefined || this.config.server.string('inter.service.plaintext') !== 'refused';
    const handshake = (stores: KeyStores): Handshake => {
      const principalOf = this.#principalMapper(listener);
      return createHandshake({
        stores,
        clientAuth: clientAuth === 'required' ? clientAuth : 'optional',
        protocols: ['h2'],
        // The subject of a service need not match a mapping rule. The empty principal is that of no user.
        principalOf: (subject) => principalOf(subject) ?? '',
        onRejected: this.#onHandshakeFailure(listener),
        wallMs: Date.now,
      });
    };
    return {
      handshake:
        calling === undefined
          ? this.handshake(listener, ['h2'])
          : withListenerInErrors(calling, () => handshake(this.#serviceStores(calling, SERVICE_TLS_VERSION))),
      takesPlaintext,
      admits: (api, caller) => {
        const { tls } = caller;
        if (!SERVICE_CALLERS.has(api)) return tls !== undefined || !hasTls;
        if (tls === undefined ? takesPlaintext : calling !== undefined && mayCall(tls.uris, api)) return true;
        this.#auditDenial(listener, api, caller);
        return false;
      },
    };
  }

  /** The TLS options of a Kafka client of a brokers' listener; undefined if the listener has no TLS. */
  kafkaClientTls(listener: string): ((host: string) => ConnectionOptions) | undefined {
    if (!this.config.security(listener).hasTls) return undefined;
    const stores = withListenerInErrors(listener, () => this.#clientListenerStores(listener));
    if (!this.config.serviceListeners.includes(listener)) return (host) => clientOptions(stores, host);
    return (host) => requireServerUri(clientOptions(stores, host), roleUri('broker'));
  }

  /** Requires the controller role for a Raft fetch as a voter. `serving` has already decided whether plaintext callers are accepted. */
  voterAccess(listener: string) {
    return {
      allows: ({ tls }: CallContext): boolean => tls === undefined || tls.uris.includes(roleUri('controller')),
      onDenied: (api: string, caller: CallContext): void => this.#auditDenial(listener, api, caller),
    };
  }

  /**
   * Applies the authentication rules for Kafka clients to connections on a shared port that have passed the handshake
   * of `serving` and use the Kafka protocol.
   */
  kafkaClients(listener: string, port: Omit<SharedPort, 'hasTls'>): SharedPort {
    const { hasTls, clientAuth } = this.config.security(listener);
    const principalOf =
      clientAuth === 'none' ? undefined : withListenerInErrors(listener, () => this.#principalMapper(listener));
    const { listeners, server } = this.config;
    // Otherwise every application with a certificate could administer a cluster that has ACLs on its brokers only.
    const needsOperator = listener === listeners.controller?.name && !server.string('authorizer.class.name');
    return {
      hasTls,
      admission: port.admission,
      accept: (socket, secured, admitted) => {
        const subject = secured?.principal;
        if (secured === undefined || subject === undefined) return port.accept(socket, secured, admitted);
        if (needsOperator && !secured.uris.includes(roleUri('operator'))) {
          this.#reject(listener, socket, 'the controller has no authorizer, and the certificate has no operator role');
          return void socket.destroy();
        }
        if (listener === listeners.peer?.name && secured.uris.includes(roleUri('registry')))
          return port.accept(socket, { ...secured, principal: REGISTRY_PRINCIPAL }, admitted);
        const principal = principalOf?.(subject);
        if (principalOf === undefined || principal !== undefined)
          return port.accept(socket, { ...secured, principal }, admitted);
        this.#reject(listener, socket, `no rule of ssl.principal.mapping.rules fits ${subject}`);
        socket.destroy();
      },
    };
  }

  /**
   * The TLS options for calls to other services. Every process calls this at start-up; throws if its certificate lacks
   * one of its roles.
   */
  connectorOptions(): Pick<GrpcConnectorOptions, 'tls'> {
    const listener = callingListener(this.config);
    if (listener === undefined) return { tls: undefined };
    const stores = withListenerInErrors(listener, () => this.#serviceStores(listener, SERVICE_TLS_VERSION));
    if (this.config.server.string('inter.service.plaintext') === 'spoken') return { tls: undefined };
    const onFailed = this.#onHandshakeFailure(listener);
    const { zookeeper, quorum } = this.config;
    // During a migration, a broker in ZooKeeper mode calls both kinds of controller.
    const controllers = new Set(quorum.bootstrap.map(endpointText));
    const serverUri = (method: string, server: Endpoint): string => {
      const isKraft = zookeeper === undefined || controllers.has(endpointText(server));
      return roleUri(serverRole(method, isKraft ? 'kraft' : 'zookeeper'));
    };
    return { tls: { options: (host) => clientOptions(stores, host), serverUri, onFailed } };
  }

  /**
   * One handshake for services and Kafka clients, because the protocol is known only afterwards. It always requests a certificate,
   * and its principal is the certificate's subject.
   */
  #sharedHandshake(listener: string): Handshake {
    const { hasTls, clientAuth, keys } = this.config.security(listener);
    const versions = [...keys().list('ssl.enabled.protocols'), SERVICE_TLS_VERSION].join();
    const ofClients = clientAuth === 'none' ? 'optional' : clientAuth;
    return createHandshake({
      stores: this.#serviceStores(listener, versions),
      clientAuth: hasTls ? ofClients : 'required',
      protocols: ['h2'],
      principalOf: String,
      onRejected: this.#onHandshakeFailure(listener),
      wallMs: Date.now,
    });
  }

  #principalMapper(listener: string): (subject: string) => string | undefined {
    const mapper = principalMapper(this.config.security(listener).keys().string('ssl.principal.mapping.rules'));
    if (!mapper.ok) throw new Error(`ssl.principal.mapping.rules: ${mapper.error.message}`);
    return mapper.value;
  }

  #reject(listener: string, { remoteAddress: host = '', remotePort: port = 0 }: Socket, reason: string): false {
    this.#onHandshakeFailure(listener)({ remoteAddress: `${host.includes(':') ? `[${host}]` : host}:${port}`, reason });
    return false;
  }

  #auditDenial(listener: string, api: string, { peer: remoteAddress, tls }: CallContext): void {
    const by = 'the roles of its certificate';
    this.audit({ event: 'denied', listener, remoteAddress, principal: tls?.principal, api, by });
  }

  #clientListenerStores(listener: string): KeyStores {
    const { keys } = this.config.security(listener);
    const checks = { checkUris() {}, nowMs: () => performance.now() };
    const stores = new KeyStores((key) => keys().text(key), this.logger.child({ listener }), checks);
    this.#storesByListener.set(listener, stores);
    return stores;
  }

  #serviceStores(listener: string, versions: string): KeyStores {
    const keys = this.config.security(listener).keys();
    const text: SslKeys = (key) => (key === 'ssl.enabled.protocols' ? versions : keys.text(key));
    const checkUris = (uris: readonly string[]): void => checkOwnRoles(this.config, listener, uris);
    const stores = new KeyStores(text, this.logger.child({ listener }), { checkUris, nowMs: () => performance.now() });
    this.#storesByListener.set(listener, stores);
    return stores;
  }

  #onHandshakeFailure(listener: string): (facts: object) => void {
    return (facts) => this.audit({ event: 'login failed', listener, mechanism: 'TLS', ...facts });
  }
}

function withListenerInErrors<Made>(listener: string, make: () => Made): Made {
  try {
    return make();
  } catch (error) {
    throw new Error(`listener ${listener}: ${(error as Error).message}`);
  }
}
