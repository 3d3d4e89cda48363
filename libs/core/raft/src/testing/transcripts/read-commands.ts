import type { TestNode } from '../test-node';

/** The fixture that the `read` transcript command operates on. */
export interface ReadCommandContext {
  node(id: string | undefined): TestNode;
  /** Adds a line to the transcript output. */
  trace(line: string): void;
}

/** Creates the transcript command `read ID timeout=MS`, which sends a ReadIndex request. */
export function readCommands({
  node,
  trace,
}: ReadCommandContext): Readonly<Record<string, (words: readonly string[]) => void>> {
  return {
    read: ([id, timeout]) => {
      const requested = node(id);
      const timeoutMs = Number(timeout?.slice('timeout='.length) ?? 1000);
      requested.serve({ type: 'readIndex', timeoutMs }, (response) => {
        if (response.type !== 'readIndex') return;
        const { error, readIndex } = response;
        trace(`${requested.id} responds to ReadIndex: ${readIndex === undefined ? error : `read up to ${readIndex}`}`);
      });
    },
  };
}
