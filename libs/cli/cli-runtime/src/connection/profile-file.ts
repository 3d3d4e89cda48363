import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { CommandFailure } from '../command-failure';

/** The profile name that selects no profile, not even the default one. */
export const NO_PROFILE = 'none';

/**
 * Returns the path of the profile `name`, or of the default profile if `name` is undefined. Returns undefined for
 * `none`, and if there is no default profile. Throws a CommandFailure with exit code 2 if a named profile is missing.
 */
export function profileFile(name: string | undefined, environment: NodeJS.ProcessEnv): string | undefined {
  if (name === NO_PROFILE) return undefined;
  if (name !== undefined && !/^\w[\w.-]*$/.test(name)) {
    const problem = "a name has only letters, digits, '_', '.' and '-'; for a path use --command-config";
    throw new CommandFailure(2, `profile '${name}': ${problem}`);
  }
  const directory = configDirectory(environment);
  const file = directory && join(directory, 'milena', 'profiles', `${name ?? 'default'}.properties`);
  if (file !== undefined && existsSync(file)) return file;
  if (name === undefined) return undefined;
  const problem = file === undefined ? 'neither XDG_CONFIG_HOME nor HOME is set' : `${file} does not exist`;
  throw new CommandFailure(2, `profile ${name}: ${problem}`);
}

/** The XDG Base Directory Specification requires that a relative XDG_CONFIG_HOME is ignored. */
function configDirectory({ XDG_CONFIG_HOME: configHome, HOME: home }: NodeJS.ProcessEnv): string | undefined {
  if (configHome !== undefined && isAbsolute(configHome)) return configHome;
  return home ? join(home, '.config') : undefined;
}
