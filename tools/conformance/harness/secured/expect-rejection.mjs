import { expect, until } from '../process.mjs';

/**
 * Expects `attempt` to fail with an error that matches `told`, and the audit log to get a line that matches `noted`.
 */
export async function expectRejection({ audit }, attempt, told, noted = told) {
  const before = audit().length;
  const said = await attempt().then(() => undefined, String);
  expect(said !== undefined && told.test(said), `${attempt} was to be told ${told}, and was ${said ?? 'let in'}`);
  await until(`${noted} in the audit log`, 5_000, () => noted.test(audit().slice(before))).catch((error) => {
    throw new Error(`${error.message}\n${audit().slice(before)}`);
  });
}
