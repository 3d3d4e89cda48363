import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { CommandFailure } from '@milena/cli-runtime';
import { decodeText } from '@milena/model/text';

/** Reads a file, or standard input for `-`. Rejects with InvalidText, or with a CommandFailure if it is unreadable. */
export async function readText(file: string): Promise<string> {
  const name = file === '-' ? 'standard input' : file;
  const bytes = await (file === '-' ? buffer(process.stdin) : readFile(file)).catch((error: NodeJS.ErrnoException) => {
    throw new CommandFailure(2, `cannot read ${name}: ${error.code ?? error.message}`);
  });
  return decodeText(bytes, name);
}

/** Reads a password like `readText`, without the line breaks that editors and `echo` add. */
export async function readPassword(file: string): Promise<string> {
  const [password = '', ...others] = (await readText(file)).split(/[\r\n]/);
  if (others.some((line) => line.trim() !== ''))
    throw new CommandFailure(2, 'the input has more than one line; it must contain only the password');
  return password;
}
