import { CommandFailure } from '@milena/cli-runtime';
import { InvalidText } from '@milena/model/text';
import { allowSlowConnections } from '@milena/platform-node/allow-slow-connections';
import { CommanderError } from 'commander';
import { ignoreClosedPipe } from './closed-pipe';
import { escapeOutput } from './escape-output';
import { exitOnUncaughtError } from './exit-on-uncaught-error';
import { runCommand } from './run-command';

/** Runs the CLI. Data goes to stdout and messages to stderr; see FailureExitCode for the exit codes. */
async function main(): Promise<void> {
  // Formatted log directories contain SCRAM credentials: other users of the machine get no access to any new file.
  process.umask(process.umask(0o077) | 0o007);
  allowSlowConnections();
  process.on('uncaughtException', exitOnUncaughtError);
  process.stdout.on('error', ignoreClosedPipe);
  // A pipe or a file gets the data as it is.
  if (process.stdout.isTTY) escapeOutput(process.stdout);
  escapeOutput(process.stderr);
  try {
    await runCommand(process.argv.slice(2), { environment: process.env });
  } catch (error) {
    if (error instanceof CommanderError) {
      process.exitCode = error.exitCode === 0 ? 0 : 2; // commander has already printed the error
    } else if (error instanceof CommandFailure) {
      process.stderr.write(`milena: ${error.message}\n`);
      process.exitCode = error.exitCode;
    } else if (error instanceof InvalidText) {
      process.stderr.write(`milena: ${error.message}\n`);
      process.exitCode = 2;
    } else {
      throw error;
    }
  }
}

void main();
