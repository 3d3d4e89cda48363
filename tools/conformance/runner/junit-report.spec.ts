import { junitReport } from './junit-report.ts';

it('counts the outcomes, and escapes what XML cannot hold', () => {
  const report = junitReport([
    { name: 'groups/a', outcome: 'passed', seconds: 1.26, notes: '3 members' },
    { name: 'groups/b', outcome: 'failed', seconds: 2, reason: '\u001b[31m"a" < b & \0\nat line 2' },
    { name: 'storage/c', outcome: 'skipped', seconds: 0, reason: 'no kcat' },
  ]);
  expect(report).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="conformance" tests="3" failures="1" skipped="1">
  <testcase classname="groups" name="groups/a" time="1.3">
    <system-out>3 members</system-out>
  </testcase>
  <testcase classname="groups" name="groups/b" time="2.0">
    <failure message="&#34;a&#34; &#60; b &#38; \ufffd">&#34;a&#34; &#60; b &#38; \ufffd
at line 2</failure>
  </testcase>
  <testcase classname="storage" name="storage/c" time="0.0">
    <skipped message="no kcat"/>
  </testcase>
</testsuite>
`);
});
