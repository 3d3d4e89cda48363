/** Fields that identify an element of a list. */
const identities = [
  'Name',
  'Topic',
  'Partition',
  'ApiKey',
  'NodeID',
  'Group',
  'ResourceName',
  'MemberID',
  'Key',
  'User',
  'Mechanism',
];
const shownChars = 120;

/** A place at which two responses differ, with the values there as text. */
export interface Difference {
  path: string;
  reference: string;
  milena: string;
}

/**
 * The differences between two normalized responses, as `{ path, reference, milena }`. List elements are matched by
 * identity, not by position.
 */
export function differences(reference: unknown, milena: unknown, path = ''): Difference[] {
  if (Array.isArray(reference) && Array.isArray(milena)) return inside(byIdentity(reference), byIdentity(milena), path);
  if (isMessage(reference) && isMessage(milena)) {
    const prefix = path === '' ? '' : `${path}.`;
    const fields = (message: Record<string, unknown>) =>
      new Map(Object.entries(message).map(([name, each]) => [`${prefix}${name}`, each]));
    return inside(fields(reference), fields(milena), '');
  }
  return reference === milena ? [] : [{ path, reference: shown(reference), milena: shown(milena) }];
}

const isMessage = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function inside(reference: Map<string, unknown>, milena: Map<string, unknown>, path: string): Difference[] {
  const names = new Set([...reference.keys(), ...milena.keys()]);
  return [...names].flatMap((name) => differences(reference.get(name), milena.get(name), `${path}${name}`));
}

function byIdentity(list: readonly unknown[]) {
  const elements = new Map<string, unknown>();
  for (const [index, element] of list.entries()) {
    const field = identities.find((each) => isMessage(element) && each in element);
    const name = field === undefined || !isMessage(element) ? index : element[field];
    // An element that is duplicated on only one side is a difference too.
    let place = `[${name}]`;
    for (let copy = 2; elements.has(place); copy += 1) place = `[${name}, ${copy}]`;
    elements.set(place, element);
  }
  return elements;
}

function shown(value: unknown) {
  const text = value === undefined ? 'nothing' : JSON.stringify(value);
  return text.length > shownChars ? `${text.slice(0, shownChars)}...` : text;
}
