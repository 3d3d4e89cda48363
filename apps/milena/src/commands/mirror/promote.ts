import { durationFromMs } from '@bufbuild/protobuf/wkt';
import { CommandFailure, idIn, printable } from '@milena/cli-runtime';
import { shellWord } from '@milena/model';
import { MirrorLink_State, MirrorTopic_State } from '@milena/proto/admin/mirror';
import { followProgress } from '../balancing/follow-progress';
import { printWarnings } from '../print-warnings';
import { TESTED_CALL } from './link-settings';
import {
  partitionsOf,
  topicsAfterCutover,
  topicsOf,
  withScope,
  type MirrorScope,
  type ScopeOptions,
} from './mirror-scope';
import { counted, cutoverWarnings, isWritable, printTopics } from './mirror-text';
import { reportFindings } from './report-findings';

interface PromoteOptions extends ScopeOptions {
  /** Milliseconds. */
  readonly idle?: number;
  /** Milliseconds. */
  readonly timeout: number;
  readonly wait: boolean;
  readonly accept: string[];
  readonly dryRun: boolean;
}

/** `milena mirror promote`. The cluster completes the promotion, so this command only starts it and watches it. */
export async function promote(link: string, options: PromoteOptions): Promise<void> {
  const { idle, accept, dryRun } = options;
  const target = [link, ...(options.topic ?? []).flatMap((topic) => ['--topic', topic])].map(shellWord).join(' ');
  const cancel = `to cancel it, run: milena mirror resume ${target}`;
  await withScope(link, options, async (scope) => {
    const { client, name, topics } = scope;
    const idleDuration = idle === undefined ? undefined : durationFromMs(idle);
    // The problems of a link, such as a group that is ahead of the source, are no longer reported once it is promoted.
    const { mirrorLink } = await client.getMirrorLink({ name });
    printWarnings(mirrorLink?.problems ?? []);
    const failedOverBefore = new Set((await topicsOf(scope, 'state = STATE_FAILED_OVER')).map((topic) => topic.name));
    const request = { name, topics, idleDuration, accept, validateOnly: dryRun };
    const { topicCount, findings } = await client.promoteMirror(request, TESTED_CALL);
    reportFindings(findings);
    const started = `Started to promote ${counted(topicCount, 'topic')}. The promotion continues without this command; ${cancel}`;
    if (dryRun) process.stderr.write(`Would promote ${counted(topicCount, 'topic')}.\n`);
    else if (topicCount > 0) process.stderr.write(`${started}\n`);
    const waits = options.wait && !dryRun;
    const obstacle = waits ? await follow(scope, options.timeout) : undefined;
    // The state is read first: once the link is promoted, only the topics that it has left out are read-only.
    const leavesOut = topics.length === 0 && (await isPromoted(scope));
    const listed = await topicsAfterCutover(scope);
    await printTopics(options.output, listed);
    const mirrorTopics = leavesOut ? listed.filter(isWritable) : listed;
    // A promotion that is still waiting aborts nothing.
    const isOver = mirrorTopics.every(isWritable);
    printWarnings(cutoverWarnings(mirrorTopics, isOver ? await partitionsOf(scope) : []));
    const readOnly = mirrorTopics.find((topic) => !isWritable(topic));
    // The promotion may have ended just after the timeout.
    if (obstacle !== undefined && (readOnly !== undefined || mirrorTopics.length === 0))
      throw new CommandFailure(
        124,
        `timed out, but the promotion continues. ${obstacle} To wait longer, run this command again; ${cancel}`,
      );
    const failedOver = mirrorTopics.find(
      (topic) => topic.state === MirrorTopic_State.FAILED_OVER && !failedOverBefore.has(topic.name),
    );
    if (failedOver !== undefined)
      throw new CommandFailure(
        1,
        `topic ${idIn('topics', failedOver.name)} was failed over meanwhile, and may lack records`,
      );
    if (!waits || readOnly === undefined) return;
    const reason = printable(readOnly.errorMessage) || 'the promotion was cancelled';
    throw new CommandFailure(1, `topic ${idIn('topics', readOnly.name)} is still read-only: ${reason}`);
  });
}

async function isPromoted({ client, name }: MirrorScope): Promise<boolean> {
  return (await client.getMirrorLink({ name })).mirrorLink?.state === MirrorLink_State.PROMOTED;
}

/** Shows what the promotion waits for until it has ended. At the timeout, returns what it still waits for. */
function follow(scope: MirrorScope, timeoutMs: number): Promise<string | undefined> {
  const deadline = performance.now() + timeoutMs;
  return followProgress(async () => {
    const obstacle = await obstacleOf(scope);
    const text = obstacle === undefined ? 'The promotion has ended.' : `Waiting: ${obstacle}`;
    return { value: obstacle, text, share: undefined, isOver: obstacle === undefined || performance.now() >= deadline };
  });
}

async function obstacleOf({ client, name, topics }: MirrorScope): Promise<string | undefined> {
  // The topics of a promotion all wait for the same thing, so one of them is enough.
  const request = { parent: name, topics, filter: 'state = STATE_PROMOTING', pageSize: 1 };
  const [first] = (await client.listMirrorTopics(request)).mirrorTopics;
  if (first !== undefined) return printable(first.waitingFor);
  if (topics.length > 0) return undefined;
  const { mirrorLink } = await client.getMirrorLink({ name });
  if (mirrorLink?.state !== MirrorLink_State.PROMOTING) return undefined;
  return printable(mirrorLink.errorMessage) || 'The link coordinator has not completed the promotion of the link.';
}
