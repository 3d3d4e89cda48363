import { CommandFailure } from '@milena/cli-runtime';
import { InvalidText } from '@milena/model/text';
import { parseSeed, readSeedFile, type Seed } from '@milena/seed';
import { printWarnings } from '../commands/print-warnings';

/** Reads a seed file of `milena-kafka`; without a path, the seed is empty. Throws a CommandFailure if it is invalid. */
export async function loadSeed(path: string | undefined): Promise<Seed> {
  try {
    const seed = parseSeed(path === undefined ? {} : await readSeedFile(path));
    if (seed.securityOptions.length > 0) {
      const advice = 'use milena dev --secure or the KAFKA_* variables of the image, with a file without these options';
      throw new Error(`only milena-kafka supports ${seed.securityOptions.join(', ')}; ${advice}`);
    }
    printWarnings(seed.packageOptions.map((name) => `${path}: the option ${name} applies only to milena-kafka`));
    return seed;
  } catch (cause) {
    if (cause instanceof InvalidText) throw cause;
    throw new CommandFailure(2, `seed file ${path}: ${(cause as Error).message}`, { cause });
  }
}
