import { CommandFailure } from '@milena/cli-runtime';

/** The stdout, exit code and error message of a command. */
export interface CommandOutcome {
  /** Exit code: 0, or the code of the CommandFailure. */
  readonly code: number;
  readonly stdout: string;
  /** The failure's message; empty when there is none. */
  readonly message: string;
}

/** Runs a command in this process and captures its stdout. Errors other than CommandFailure are rethrown. */
export async function commandOutcome(command: () => Promise<void>): Promise<CommandOutcome> {
  let stdout = '';
  const { stdout: stream } = process;
  const write = stream.write.bind(stream);
  stream.write = (text: Uint8Array | string) => {
    stdout += text.toString();
    return true;
  };
  try {
    await command();
    return { code: 0, stdout, message: '' };
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    return { code: error.exitCode, stdout, message: error.message };
  } finally {
    stream.write = write;
  }
}
