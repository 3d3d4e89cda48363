import { SCRAM_SECRET_KEY, type Acl, type MetadataImage, type QuotaEntity } from '@milena/metadata';
import { aclBody, configBody, scramText, type AclResource } from '@milena/zookeeper';
import { aclPath, entityPath, SCRAM_SECRET_PATH } from '../client-paths';

/** Selects znodes by the name of their ACL resource, or by the `topName` of their entity. */
type NameFilter = (name: string | null | undefined) => boolean;

/** The name that determines the topmost znode of an entity. A user's znode is the ancestor of its client ids. */
export function topName(entity: QuotaEntity): string | null | undefined {
  return [entity.user, entity['client-id'], entity.ip].find((name) => name !== undefined);
}

/**
 * Returns the data, by path, of the znodes that hold the quotas and SCRAM credentials of an image. Parents precede
 * their children. A znode that is only a parent has empty data.
 */
export function entityZnodeData(image: MetadataImage, isWanted: NameFilter): ReadonlyMap<string, Buffer> {
  const configs = new Map<string, Map<string, string>>();
  const configAt = (path: string): Map<string, string> => {
    const config = configs.get(path) ?? new Map<string, string>();
    configs.set(path, config);
    return config;
  };
  const { clientQuotas, scramCredentials } = image.contents();
  for (const { entity, limits } of clientQuotas.values()) {
    if (!isWanted(topName(entity))) continue;
    if (entity.user !== undefined && entity['client-id'] !== undefined) {
      const parent = entityPath({ user: entity.user });
      for (const path of [parent, `${parent}/clients`]) configAt(path);
    }
    for (const [key, value] of limits) configAt(entityPath(entity)).set(key, quotaText(value));
  }
  for (const credential of scramCredentials.values()) {
    const { user, mechanism } = credential;
    if (!isWanted(user)) continue;
    const path = user === SCRAM_SECRET_KEY.user ? SCRAM_SECRET_PATH : entityPath({ user });
    configAt(path).set(mechanism, scramText(credential));
  }
  return new Map([...configs].map(([path, config]) => [path, config.size > 0 ? configBody(config) : Buffer.alloc(0)]));
}

const LONG_MAX = 2n ** 63n - 1n;

/** Kafka parses byte rates as longs. The largest long becomes 2^63 as a double, which Kafka could not parse. */
function quotaText(value: number): string {
  return String(value === Number(LONG_MAX) ? LONG_MAX : value);
}

/** Returns the resource and data, by path, of the znodes that hold the ACLs of an image. */
export function aclZnodeData(
  image: MetadataImage,
  isWanted: NameFilter,
): ReadonlyMap<string, { readonly resource: AclResource; readonly data: Buffer }> {
  const wanted = image.acls.filter(({ resourceName }) => isWanted(resourceName)).sortBy((_, key) => key);
  const byPath = new Map<string, [Acl, ...Acl[]]>();
  for (const acl of wanted.values()) {
    const path = aclPath(acl);
    const acls = byPath.get(path);
    if (acls === undefined) byPath.set(path, [acl]);
    else acls.push(acl);
  }
  return new Map([...byPath].map(([path, acls]) => [path, { resource: acls[0], data: aclBody(acls) }]));
}
