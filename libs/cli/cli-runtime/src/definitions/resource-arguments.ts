// Parsers of arguments that take an id, such as `orders`, or the admin API's resource name, such as `topics/orders`.

/**
 * Returns the id in a resource name of `collection`, and any other text as it is. Only one prefix is removed, so
 * `groups/groups/a` names the group `groups/a`.
 */
export function idIn(collection: string, text: string): string {
  const prefix = `${collection}/`;
  return text.startsWith(prefix) && text !== prefix ? text.slice(prefix.length) : text;
}

/** Creates the parser of an argument that names one resource of `collection`, such as `topics`. */
export function resourceId(collection: string): (text: string) => string {
  return (text) => idIn(collection, text);
}

/** Creates the parser of a variadic argument that names resources of `collection`. */
export function resourceIds(collection: string): (text: string, before: readonly string[] | undefined) => string[] {
  return (text, before = []) => [...before, idIn(collection, text)];
}
