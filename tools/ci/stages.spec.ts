import { PROFILES } from '@milena/simulation';
import { fullStages } from './stages.ts';

// stages.ts lists the profiles again, because it runs before the simulation can be built.
it.each(PROFILES.map(({ name }) => name))('checks the determinism of the profile %s in the full run', (name) => {
  const commands = fullStages(1).flatMap(({ steps }) => steps.map(({ command }) => command));
  expect(commands).toContainEqual(expect.stringContaining(`--determinism --profile ${name} `));
});

it('gives each part of the full run the command that repeats it with its seed', () => {
  for (const { name, repeat } of fullStages(42)) expect(repeat).toBe(`bash .ci/run full ${name} --seed 42`);
});
