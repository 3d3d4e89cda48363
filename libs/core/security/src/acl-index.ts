import type { Acl } from '@milena/metadata';

/** ACLs found by their resource, in a time that does not grow with their number. */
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

  /** Those about a resource, whomever they are for. */
  about(type: Acl['resourceType'], name: string): readonly Acl[] {
    const patterns = [`LITERAL ${name}`, 'LITERAL *'];
    for (const length of this.#prefixLengths)
      if (length <= name.length) patterns.push(`PREFIXED ${name.slice(0, length)}`);
    return patterns.flatMap((pattern) => this.#byPattern.get(`${type} ${pattern}`) ?? []);
  }

  /** Those that name a principal to the letter. */
  naming(principal: string): readonly Acl[] {
    return this.#byPrincipal.get(principal) ?? [];
  }
}

function addTo(lists: Map<string, Acl[]>, key: string, acl: Acl): void {
  if (lists.get(key)?.push(acl) === undefined) lists.set(key, [acl]);
}
