import type { ServerConfig } from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';
import { Access } from './access';
import type { Audit } from './audit';
import { CurrentRules } from './current-rules';
import { hostOf, superUsersIn, type AccessRules } from './decide-access';
import { REGISTRY_PRINCIPAL, registryRules } from './registry-access';

/** Creates the `Access` for each request of a server, from the ACLs in effect at that moment. */
export class Authorizer {
  readonly #unchecked: Access | undefined;
  readonly #rules: CurrentRules;
  #ofRegistry: AccessRules | undefined;

  constructor(
    private readonly server: ServerConfig,
    private readonly audit: Audit,
  ) {
    this.#unchecked = server.string('authorizer.class.name') === '' ? new Access() : undefined;
    this.#rules = new CurrentRules({
      superUsers: superUsersIn(server.string('super.users')),
      allowsWithoutAcl: server.boolean('allow.everyone.if.no.acl.found'),
    });
  }

  /** Returns the `Access` for one request. `remoteAddress` is `host:port`. */
  access(
    image: MetadataImage,
    from: { readonly principal: string; readonly remoteAddress: string },
    api: string,
  ): Access {
    if (this.#unchecked !== undefined) return this.#unchecked;
    return new Access({
      rules: from.principal === REGISTRY_PRINCIPAL ? this.#rulesOfRegistry() : this.#rules.of(image),
      caller: { principal: from.principal, host: hostOf(from.remoteAddress) },
      api,
      audit: this.audit,
    });
  }

  #rulesOfRegistry(): AccessRules {
    return (this.#ofRegistry ??= registryRules(this.server.string('schema.registry.topic')));
  }
}
