import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const LIBRARY = join(__dirname, '..');
/** The invariants of machines, mirror topics, the schema registry and the ownership of a store, which Kafka lacks. */
const WITHOUT_KAFKA = /\b(MA\d|MR\d|SR\d|TO2)/;
const MISSING_FEATURE = /^(Kafka )?(has no|lacks|does not have)\b/;
/** `tidy` checks that the page and the heading exist. */
const LINK_TO_MANUAL = /\]\(\.\.\/\.\.\/\.\.\/docs\//;

const section = readFileSync(join(LIBRARY, 'exemptions.md'), 'utf8')
  .split(/^## /m)
  .find((each) => each.startsWith('Cases that a checker skips'));
const rows = (section ?? '')
  .split('\n')
  .filter((line) => line.startsWith('|'))
  .slice(2)
  .map((line) => {
    const [, invariant = '', exemption = '', where = '', reason = ''] = line.split('|').map((cell) => cell.trim());
    return { invariant, exemption, where, reason };
  });

describe('each case that a checker skips', () => {
  it('cites the manual if Kafka lacks the feature', () => {
    const unique = rows.filter(
      ({ invariant, reason }) => WITHOUT_KAFKA.test(invariant) || MISSING_FEATURE.test(reason),
    );
    expect(unique).not.toEqual([]);
    expect(unique.filter(({ reason }) => !LINK_TO_MANUAL.test(reason))).toEqual([]);
  });

  it('has a reason other than a gap of the checker', () => {
    expect(rows.filter(({ reason }) => reason === '' || reason.includes('**gap'))).toEqual([]);
  });

  it('names files that exist', () => {
    const paths = rows.flatMap(({ where }) => where.replaceAll('`', '').split(', '));
    expect(paths.filter((path) => !path.endsWith('.ts') || !existsSync(join(LIBRARY, 'src', path)))).toEqual([]);
  });
});
