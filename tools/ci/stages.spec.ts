import { PROFILES } from '@milena/simulation';
import { commandOf } from './run-stages.ts';
import { fullStages } from './stages.ts';

// stages.ts lists the profiles again, because it runs before the simulation can be built.
it.each(PROFILES.map(({ name }) => name))('checks the determinism of the profile %s in the full run', (name) => {
  const commands = fullStages(1).flatMap(({ steps }) => steps.map((step) => commandOf(step)));
  expect(commands).toContainEqual(expect.stringContaining(`--determinism --profile ${name} `));
});
