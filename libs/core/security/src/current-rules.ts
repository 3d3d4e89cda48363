import { isMetadataOnlyInZookeeper, type MetadataImage } from '@milena/metadata';
import { AclIndex } from './acl-index';
import type { AccessRules } from './decide-access';

/** The rules in effect for a metadata image. They are the same object until the ACLs change. */
export class CurrentRules {
  readonly #onlySuperUsers: AccessRules;
  #last: { readonly of: MetadataImage['acls']; readonly rules: AccessRules } | undefined;

  constructor(private readonly settings: Omit<AccessRules, 'acls'>) {
    this.#onlySuperUsers = { ...settings, acls: new AclIndex([]), allowsWithoutAcl: false };
  }

  of({ acls, zkMigration }: MetadataImage): AccessRules {
    // Missing or outdated ACLs would open resources that the ACLs in ZooKeeper protect (compare CVE-2024-27309).
    if (isMetadataOnlyInZookeeper(zkMigration)) return this.#onlySuperUsers;
    if (this.#last?.of !== acls)
      this.#last = { of: acls, rules: { ...this.settings, acls: new AclIndex(acls.values()) } };
    return this.#last.rules;
  }
}
