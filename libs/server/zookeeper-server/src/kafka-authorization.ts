import { CLUSTER_RESOURCE } from '@milena/metadata';
import { ANONYMOUS, CurrentRules, decideAccess, hostOf, superUsersIn } from '@milena/security';
import { RestrictedTree, type ClientIdentity, type ClientTree } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import type { ZookeeperSettings } from './zookeeper-settings';

/** Callers whose lists of topics are cached. */
const CACHED_CALLERS_MAX = 256;

/** Applies Kafka's ACLs to the metadata that the shim shows as znodes. */
export class KafkaAuthorization {
  /** Whether the active controller has an authorizer, as it reported with the latest session. */
  controllerHasAuthorizer = false;
  readonly #rules: CurrentRules;
  readonly #trees = new Map<string, RestrictedTree>();
  #rulesOfTrees: ReturnType<CurrentRules['of']> | undefined;

  constructor(
    private readonly settings: Pick<ZookeeperSettings, 'hasAuthorizer' | 'allowsWithoutAcl' | 'superUsers'>,
    private readonly tree: () => ClientTree,
  ) {
    const { superUsers, allowsWithoutAcl } = settings;
    this.#rules = new CurrentRules({ superUsers: superUsersIn(superUsers), allowsWithoutAcl });
  }

  /** Whether the cluster has an authorizer. A shim whose own file lacks the key must not open the cluster's metadata. */
  get isEnforced(): boolean {
    return this.settings.hasAuthorizer || this.controllerHasAuthorizer || this.tree().image.acls.size > 0;
  }

  /** The tree that a client may see; undefined if it may see everything. */
  treeOf({ session, channel }: Pick<AttachedClient, 'session' | 'channel'>): RestrictedTree | undefined {
    return this.isEnforced ? this.#restrict(principalOf(session?.identities ?? []), channel.remoteAddress) : undefined;
  }

  /** The tree that a four-letter word from an address may see; undefined if it may see everything. */
  anonymousTree(remoteAddress: string): RestrictedTree | undefined {
    return this.isEnforced ? this.#restrict(ANONYMOUS, remoteAddress) : undefined;
  }

  #restrict(principal: string, remoteAddress: string): RestrictedTree | undefined {
    const rules = this.#rules.of(this.tree().image);
    if (rules.superUsers.includes(principal)) return undefined;
    if (rules !== this.#rulesOfTrees) this.#trees.clear();
    this.#rulesOfTrees = rules;
    const caller = { principal, host: hostOf(remoteAddress) };
    const key = `${caller.host} ${principal}`;
    const cached = this.#trees.get(key);
    if (cached !== undefined) return cached;
    const restricted = new RestrictedTree(this.tree(), (operation, topic) => {
      const resourceType = topic === undefined ? 'CLUSTER' : 'TOPIC';
      return decideAccess(rules, caller, { operation, resourceType, resourceName: topic ?? CLUSTER_RESOURCE })
        .isAllowed;
    });
    if (this.#trees.size >= CACHED_CALLERS_MAX) this.#trees.clear();
    this.#trees.set(key, restricted);
    return restricted;
  }
}

/** As in Kafka, SASL takes precedence over a certificate. A `digest` user is no principal: any client can choose that name. */
function principalOf(identities: readonly ClientIdentity[]): string {
  const proven =
    identities.find(({ scheme }) => scheme === 'sasl') ?? identities.find(({ scheme }) => scheme === 'x509');
  return proven === undefined ? ANONYMOUS : `User:${proven.user}`;
}
