import { readFileSync, writeFileSync } from 'node:fs';

/** `seeding`: the node has initial topics or schemas, and has not created them yet. */
type ContainerState = 'starting' | 'seeding' | 'ready';

/** The image sets this variable to a path that a restart of the container empties. Its health check reads the file. */
const VARIABLE = 'MILENA_STATE_FILE';

export function writeContainerState(environment: NodeJS.ProcessEnv, state: ContainerState): void {
  const path = environment[VARIABLE];
  if (path !== undefined) writeFileSync(path, state);
}

/** Whether the node of this container is about to create its initial topics or schemas. */
export function isSeeding(environment: NodeJS.ProcessEnv): boolean {
  try {
    return readFileSync(environment[VARIABLE] ?? '', 'utf8') === 'seeding';
  } catch {
    return false;
  }
}
