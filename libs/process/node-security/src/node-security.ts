import type { NodeConfig } from '@milena/config';
import type { Logger } from '@milena/platform';
import type { GrpcConnectorOptions, GrpcServerOptions } from '@milena/rpc';
import { mayCall, principalMapper, type Audit } from '@milena/security';
import { clientOptions, createHandshake, KeyStores, paced, type Handshake, type SslKeys } from '@milena/tls';
import { AuditLog } from './audit-log';
import { Logins } from './logins';
import { Passwords } from './passwords';

/** How a process secures what it listens on and what it calls. Methods throw, naming the listener, when its keys cannot be used. */
export class NodeSecurity {
  readonly audit: Audit;
  readonly #passwords = new Passwords();

  constructor(
    readonly config: NodeConfig,
    private readonly logger: Logger,
  ) {
    this.audit = new AuditLog(config.server.string('audit.log.file') || undefined, logger).note;
  }

  /** Of a listener for clients; undefined without TLS. `protocols` are for ALPN. */
  handshake(listener: string, protocols?: readonly string[]): Handshake | undefined {
    const { hasTls, clientAuth, keys } = this.config.security(listener);
    if (!hasTls) return undefined;
    return naming(listener, () => {
      const mapper = principalMapper(keys().string('ssl.principal.mapping.rules'));
      if (!mapper.ok) throw new Error(`ssl.principal.mapping.rules: ${mapper.error.message}`);
      const stores = new KeyStores((key) => keys().text(key), this.logger.child({ listener }));
      return paced(
        createHandshake({
          stores,
          clientAuth,
          ...(protocols && { protocols }),
          principalOf: mapper.value,
          onRefused: this.#onRefused(listener),
        }),
      );
    });
  }

  /** Undefined without SASL. */
  logins(listener: string): Logins | undefined {
    const security = this.config.security(listener);
    return security.hasSasl
      ? new Logins(security, { passwords: this.#passwords, audit: this.audit, logger: this.logger })
      : undefined;
  }

  /** Of a listener for services: they show a certificate, and each call needs one of its roles. */
  serving(listener: string): Pick<GrpcServerOptions, 'handshake' | 'takesPlaintext' | 'admits'> {
    if (!this.config.security(listener).hasTls) return {};
    const demands = {
      clientAuth: 'required',
      protocols: ['h2'],
      principalOf: String,
      onRefused: this.#onRefused(listener),
    };
    const takesPlaintext = this.config.server.string('inter.service.plaintext') !== 'refused';
    return {
      handshake: naming(listener, () => createHandshake({ ...demands, stores: this.#serviceStores(listener) })),
      takesPlaintext,
      admits: (api, { peer: remoteAddress, tls }) => {
        if (tls === undefined ? takesPlaintext : mayCall(tls.uris, api)) return true;
        this.audit({
          event: 'denied',
          listener,
          remoteAddress,
          principal: tls?.principal,
          api,
          by: 'the roles of its certificate',
        });
        return false;
      },
    };
  }

  /** For calls to other services. */
  calling(): Pick<GrpcConnectorOptions, 'tls'> {
    const { serviceListeners, security, server } = this.config;
    const listener = serviceListeners.find((name) => security(name).hasTls);
    if (listener === undefined || server.string('inter.service.plaintext') === 'spoken') return {};
    const stores = naming(listener, () => this.#serviceStores(listener));
    const onFailed = this.#onRefused(listener);
    return { tls: { options: (host) => clientOptions(stores, host), onFailed } };
  }

  #serviceStores(listener: string): KeyStores {
    const keys = this.config.security(listener).keys();
    const text: SslKeys = (key) => (key === 'ssl.enabled.protocols' ? 'TLSv1.3' : keys.text(key));
    return new KeyStores(text, this.logger.child({ listener }));
  }

  #onRefused(listener: string): (facts: object) => void {
    return (facts) => this.audit({ event: 'login failed', listener, mechanism: 'TLS', ...facts });
  }
}

function naming<Made>(listener: string, make: () => Made): Made {
  try {
    return make();
  } catch (error) {
    throw new Error(`listener ${listener}: ${(error as Error).message}`);
  }
}
