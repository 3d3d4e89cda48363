import { resourceId } from '@milena/admin-api';
import { FINDING_CODES, type Finding } from './finding';
import type { SilentHosts } from './silent-hosts';

/**
 * A finding of the first code is a consequence of a finding of the second code that names all of its nodes: a node with
 * both roles is one process, and the old disk of a controller never catches up. The nodes of a silent host count as one.
 */
const CAUSES_ON_SAME_NODES: readonly (readonly [consequence: Finding['code'], cause: Finding['code']])[] = [
  ['BROKER_UNREACHABLE', 'NO_ACTIVE_CONTROLLER'],
  ['CONTROLLER_BEHIND', 'CONTROLLER_NOT_VOTER'],
  ['CONTROLLER_BEHIND', 'BROKER_FENCED'],
];

/** A finding, and the most severe code among it and its consequences. */
type OrderedFinding = Finding & { readonly worst: Finding['code'] };

/** The position of a code in the order of severity; 0 is the most severe. */
export const rank = (code: Finding['code']): number => FINDING_CODES.indexOf(code);

/** Sorts the leading findings by their most severe effect, and puts the consequences of each directly after it. */
export function orderFindings(unordered: readonly Finding[], silent: SilentHosts): readonly OrderedFinding[] {
  const findings = unordered
    .map((finding) => ({ ...finding, ...causeOnSameNodes(finding, unordered, silent), worst: finding.code }))
    .sort((left, right) => rank(left.code) - rank(right.code));
  return findings
    .filter(({ cause }) => cause === undefined)
    .map((finding) => {
      const consequences = findings.filter(({ cause }) => cause === finding.code);
      const [{ code } = finding] = consequences;
      return { leading: { ...finding, worst: rank(code) < rank(finding.code) ? code : finding.code }, consequences };
    })
    .sort((left, right) => rank(left.leading.worst) - rank(right.leading.worst))
    .flatMap(({ leading, consequences }) => [leading, ...consequences]);
}

function causeOnSameNodes(
  { code, resources }: Finding,
  all: readonly Finding[],
  silent: SilentHosts,
): Pick<Finding, 'cause'> {
  const placeOf = (name: string): string => silent.get(resourceId(name)) ?? resourceId(name);
  for (const [consequence, cause] of CAUSES_ON_SAME_NODES) {
    if (consequence !== code) continue;
    const places = all.find((each) => each.code === cause)?.resources.map(placeOf) ?? [];
    if (resources.every((name) => places.includes(placeOf(name)))) return { cause };
  }
  return {};
}
