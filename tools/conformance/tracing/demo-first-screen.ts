import type { Note } from '../harness/case-context.ts';
import { jaegerV1 } from '../harness/prerequisites.ts';
import { capture, expect, until } from '../harness/process.ts';
import { withDemo } from '../harness/tracing/jaeger-demo.ts';
import type { JaegerTrace } from '../harness/tracing/jaeger-spans.ts';
import { firstScreen } from '../harness/tracing/screenshots.ts';

export const title =
  '`npm run jaeger-demo` works with Jaeger 1.31, whose first screen shows the steps of an election without the internet';
export const needs = ['jaegerV1', 'chromium'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const covers = ['tools/jaeger/'];

const STEPS = ['PreVote', 'Vote', 'BeginQuorumEpoch', 'Fetch'];

/** Kills the leader as the banner suggests, and returns the URL of the trace once brokers have fetched in it. */
async function traceFailover(banner: string) {
  const url = capture(/Jaeger +(http:\S+)/, banner);
  const survivor = capture(/# controller (\d+)\n/, banner);
  const search = { service: `controller-${survivor}`, operation: 'BeginQuorumEpoch', start: `${Date.now() * 1000}` };
  process.kill(Number(capture(/kill -9 (\d+) .* the leader/, banner)), 'SIGKILL');
  const isComplete = ({ spans, processes }: JaegerTrace) =>
    spans.some(({ operationName }) => operationName === 'controller election') &&
    ['controller', 'broker'].every((role) =>
      spans.some((span) => span.operationName === 'Fetch' && processes[span.processID]!.serviceName.startsWith(role)),
    );
  const { traceID } = await until('the trace of the election', 30_000, async () => {
    const response = await fetch(`${url}/api/traces?${new URLSearchParams(search)}`);
    const { data }: { data: JaegerTrace[] | null } = JSON.parse(await response.text());
    return data?.find(isComplete);
  });
  return `${url}/trace/${traceID}`;
}

export const run = (note: Note) =>
  withDemo(jaegerV1(), async ({ banner }) => {
    const { rows, externalUrls } = await firstScreen(await traceFailover(banner));
    note(`the first screen: ${rows.join(', ')}`);
    const missing = STEPS.filter((step) => !rows.includes(step));
    expect(missing.length === 0, `the first screen lacks ${missing.join(', ')}: ${rows.join(', ')}`);
    expect(externalUrls.length === 0, `the UI needs the internet: ${externalUrls.join(', ')}`);
  });
