import type { Levels, Samples } from './sample.ts';

/** The lines of a file in `levels/`: the name and the value of each sample that its feature level added or changed. */
export interface LevelFile {
  readonly name: string;
  readonly text: string;
}

const FEATURE = /^feature (\S+) (\d+)$/;

/** Returns a sample for the highest level of each feature, and for those of `levels` that are supported. */
export function featureSamples(features: readonly { name: string; maxLevel: number }[], levels: Levels): Samples {
  const names = features.flatMap(({ name, maxLevel }) =>
    [maxLevel, Math.min(maxLevel, levels.get(name) ?? maxLevel)].map((level) => `feature ${name} ${level}`),
  );
  return Object.fromEntries(names.map((name) => [name, 'supported']));
}

function valueText(value: Samples[string]): string {
  if (value === null) return 'null';
  if (typeof value === 'string') return JSON.stringify(value);
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value.map(valueText).join(' ');
}

/**
 * Returns what is wrong with the stored formats. At the feature levels of each file, the samples must be those that it and
 * the earlier files record, so a writer can change its bytes only behind a level that a later file adds.
 */
export async function compareLevels(
  files: readonly LevelFile[],
  samplesAt: (levels: Levels) => Promise<Samples>,
): Promise<readonly string[]> {
  const problems: string[] = [];
  const recorded = new Map<string, string>();
  const levels = new Map<string, number>();
  for (const file of files) {
    let raisesLevel = false;
    // ZooKeeper mode has no feature levels, and an older version ignores a znode that it does not know.
    let addsOnlyZnodes = true;
    for (const line of file.text.split('\n').filter((each) => each !== '')) {
      const [name = '', value = ''] = line.split('\t');
      const [, feature, level] = FEATURE.exec(name) ?? [];
      if (feature !== undefined && Number(level) > (levels.get(feature) ?? 0)) {
        recorded.delete(`feature ${feature} ${levels.get(feature)}`);
        levels.set(feature, Number(level));
        raisesLevel = true;
      }
      addsOnlyZnodes &&= name.startsWith('znode ') && !recorded.has(name);
      recorded.set(name, value);
    }
    if (!raisesLevel && !addsOnlyZnodes) problems.push(`${file.name} raises no feature level`);
    const samples = await samplesAt(new Map(levels));
    for (const [name, value] of recorded) {
      const sample = samples[name];
      if (sample === undefined) problems.push(`gone, but stored data has it: ${name}`);
      else if (valueText(sample) !== value)
        problems.push(`changed at the levels of ${file.name}: ${name}\t${valueText(sample)}`);
    }
    if (file !== files.at(-1)) continue;
    for (const [name, sample] of Object.entries(samples))
      if (!recorded.has(name)) problems.push(`new without a feature level: ${name}\t${valueText(sample)}`);
  }
  return problems;
}
