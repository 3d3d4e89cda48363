// Formats the results of a run as JUnit XML, which CI systems display and `.ci/run` reads its counts from.
import { stripVTControlCharacters } from 'node:util';

export interface CaseResult {
  name: string;
  outcome: 'passed' | 'failed' | 'skipped';
  seconds: number;
  /** Why the case failed or was skipped. */
  reason?: string;
  /** What the case printed. */
  notes?: string;
}

export function junitReport(results: CaseResult[]) {
  const count = (wanted: string) => results.filter(({ outcome }) => outcome === wanted).length;
  const counts = `tests="${results.length}" failures="${count('failed')}" skipped="${count('skipped')}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="conformance" ${counts}>`,
    ...results.flatMap(testCase),
    '</testsuite>\n',
  ].join('\n');
}

function testCase({ name, outcome, seconds, reason = '', notes = '' }: CaseResult) {
  const message = `message="${escape(reason.split('\n')[0]!)}"`;
  return [
    `  <testcase classname="${name.split('/')[0]}" name="${name}" time="${seconds.toFixed(1)}">`,
    ...(outcome === 'failed' ? [`    <failure ${message}>${escape(reason)}</failure>`] : []),
    ...(outcome === 'skipped' ? [`    <skipped ${message}/>`] : []),
    ...(notes === '' ? [] : [`    <system-out>${escape(notes)}</system-out>`]),
    '  </testcase>',
  ];
}

/** XML 1.0 cannot represent most control characters, and the output of a failed client may contain any. */
function escape(text: string) {
  return stripVTControlCharacters(text)
    .replaceAll(/[^\t\n\r\x20-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')
    .replaceAll(/[<>&"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
