import type { Acl } from '@milena/metadata';

/** An index of ACLs by resource and by principal. Lookup time does not grow with the number of ACLs. */
export class AclIndex {
  readonly #byPattern = new Map<string, Acl[]>();
  readonly #byPrincipal = new Map<string, Acl[]>();
  readonly #prefixLengths = new Set<number>();

  constructor(acls: Iterable<Acl>) {
    for (const acl of acls) {
      addTo(this.#byPattern, `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`, acl);
      addTo(this.#byPrincipal, acl.principal, acl);
      if (acl.patternType === 'PREFIXED') this.#prefixLengths.add(acl.resourceName.length);
    }
  }

  /** Returns the ACLs whose pattern matches a resource, for all principals. */
  forResource(type: Acl['resourceType'], name: string): readonly Acl[] {
    const patterns = [`LITERAL ${name}`, 'LITERAL *'];
    for (const length of this.#prefixLengths)
      if (length <= name.length) patterns.push(`PREFIXED ${name.slice(0, length)}`);
    return patterns.flatMap((pattern) => this.#byPattern.get(`${type} ${pattern}`) ?? []);
  }

  /** Returns the ACLs whose principal is exactly `principal`. */
  forPrincipal(principal: string): readonly Acl[] {
    return this.#byPrincipal.get(principal) ?? [];
  }
}

function addTo(lists: Map<string, Acl[]>, key: string, acl: Acl): void {
  if (lists.get(key)?.push(acl) === undefined) lists.set(key, [acl]);
}
