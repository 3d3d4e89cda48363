import type { TestNode } from '../test-node';

/** The fixture that the `read` transcript command operates on. */
export interface ReadCommandScene {
  node(id: string | undefined): TestNode;
  /** Adds a line to the transcript output. */
  tell(line: string): void;
}

/** Creates the transcript command `read ID timeout=MS`, which sends a ReadIndex request. */
export function readCommands({
  node,
  tell,
}: ReadCommandScene): Readonly<Record<string, (words: readonly string[]) => void>> {
  return {
    read: ([id, timeout]) => {
      const asked = node(id);
      const timeoutMs = Number(timeout?.slice('timeout='.length) ?? 1000);
      asked.serve({ type: 'readIndex', timeoutMs }, (response) => {
        if (response.type !== 'readIndex') return;
        const { error, readIndex } = response;
        tell(`${asked.id} responds to ReadIndex: ${readIndex === undefined ? error : `read up to ${readIndex}`}`);
      });
    },
  };
}
