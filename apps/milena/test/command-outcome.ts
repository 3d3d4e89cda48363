import { CommandFailure } from '@milena/cli-runtime';

/** The stdout, exit code and error message of a command. */
export interface CommandOutcome {
  /** Exit code: 0, or the code of the CommandFailure. */
  readonly code: number;
  readonly stdout: string;
  /** The failure's message; empty when there is none. */
  readonly message: string;
}

/** Runs `work`, and returns its result with the text that it wrote to `stream`, which does not get that text. */
export async function capturing<T>(
  stream: NodeJS.WriteStream,
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly text: string }> {
  let text = '';
  const write = stream.write.bind(stream);
  stream.write = (chunk: Uint8Array | string) => {
    text += chunk.toString();
    return true;
  };
  try {
    const result = await work();
    return { result, text };
  } finally {
    stream.write = write;
  }
}

/** Runs a command in this process and captures its stdout. Errors other than CommandFailure are rethrown. */
export async function commandOutcome(command: () => Promise<void>): Promise<CommandOutcome> {
  const { result, text } = await capturing(process.stdout, async () => {
    try {
      await command();
      return { code: 0, message: '' };
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      return { code: error.exitCode, message: error.message };
    }
  });
  return { ...result, stdout: text };
}
