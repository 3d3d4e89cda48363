import { expect, until } from '../process.ts';

/**
 * Expects `attempt` to fail with an error that matches `expected`, and the audit log to get a line that matches `noted`.
 */
export async function expectRejection(
  { audit }: { audit: () => string },
  attempt: () => Promise<unknown>,
  expected: RegExp,
  noted = expected,
) {
  const before = audit().length;
  const actual = await attempt().then(() => undefined, String);
  expect(
    actual !== undefined && expected.test(actual),
    `${attempt} should fail with ${expected}, but got ${actual ?? 'no error'}`,
  );
  await until(`${noted} in the audit log`, 5_000, () => noted.test(audit().slice(before))).catch((error: Error) => {
    throw new Error(`${error.message}\n${audit().slice(before)}`);
  });
}
