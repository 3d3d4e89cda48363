import { emptyImage, isMetadataOnlyInZookeeper, isProtectedSchemasTopic, type MetadataImage } from '@milena/metadata';
import { AclIndex } from './acl-index';
import type { AccessRules } from './decide-access';

/** The rules in effect for a metadata image. They are the same object until the ACLs change. */
export class CurrentRules {
  readonly #onlySuperUsers: AccessRules;
  #image = emptyImage;
  #rules: AccessRules;

  constructor(settings: Pick<AccessRules, 'superUsers' | 'allowsWithoutAcl'>) {
    const isSchemasTopic = (topic: string): boolean => isProtectedSchemasTopic(this.#image, topic);
    this.#rules = { ...settings, acls: new AclIndex([]), isSchemasTopic };
    this.#onlySuperUsers = { ...this.#rules, allowsWithoutAcl: false };
  }

  of(image: MetadataImage): AccessRules {
    // Missing or outdated ACLs would open resources that the ACLs in ZooKeeper protect (compare CVE-2024-27309).
    if (isMetadataOnlyInZookeeper(image.zkMigration)) return this.#onlySuperUsers;
    if (image.acls !== this.#image.acls) this.#rules = { ...this.#rules, acls: new AclIndex(image.acls.values()) };
    this.#image = image;
    return this.#rules;
  }
}
