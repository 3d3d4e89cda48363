import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@connectrpc/connect';
import type { GatewayOptions } from '@milena/cli-runtime';
import { allPages, withGateway } from '@milena/cli-runtime/gateway';
import { MirrorService, type MirrorPartition, type MirrorTopic } from '@milena/proto/admin/mirror';
import { printWarnings } from '../print-warnings';
import { warnOfUnreachable } from '../warn-of-unreachable';
import { isWritable } from './mirror-text';

/** How long a command waits for the leaders to apply a cutover. They normally need milliseconds. */
const LEADERS_WAIT_MS = 10_000;
const LEADERS_POLL_MS = 200;

/** The options of a command that applies to some topics of a link, or without `--topic` to the whole link. */
export interface ScopeOptions extends GatewayOptions {
  readonly topic?: readonly string[];
}

/** A link, or some of its topics, and the client through which a command works on them. */
export interface MirrorScope {
  readonly client: Client<typeof MirrorService>;
  /** The resource name of the link. */
  readonly name: string;
  /** The resource names of the topics; empty for the whole link. */
  readonly topics: string[];
}

/** Connects to a gateway, and calls `run` with the scope of a command. */
export function withScope<Value>(
  link: string,
  options: ScopeOptions,
  run: (scope: MirrorScope) => Promise<Value>,
): Promise<Value> {
  const topics = (options.topic ?? []).map((topic) => `topics/${topic}`);
  return withGateway(options, (gateway) =>
    run({ client: gateway.client(MirrorService), name: `mirrorLinks/${link}`, topics }),
  );
}

/** Lists the mirror topics of a scope, and warns of brokers that did not respond. */
export async function topicsOf({ client, name, topics }: MirrorScope, filter = ''): Promise<readonly MirrorTopic[]> {
  const pages = await allPages((page) => client.listMirrorTopics({ parent: name, topics, filter, ...page }));
  warnOfUnreachable(pages);
  return pages.flatMap(({ mirrorTopics }) => mirrorTopics);
}

/** Like `topicsOf`, but first waits until the leaders of writable topics accept writes, so that producers can start. */
export async function topicsAfterCutover(scope: MirrorScope): Promise<readonly MirrorTopic[]> {
  const deadline = performance.now() + LEADERS_WAIT_MS;
  for (;;) {
    const topics = await topicsOf(scope);
    const late = topics.filter((topic) => isWritable(topic) && topic.waitingFor !== '');
    if (late.length === 0 || performance.now() >= deadline) {
      printWarnings(late.map(({ name, waitingFor }) => `${name}: ${waitingFor}`));
      return topics;
    }
    await sleep(LEADERS_POLL_MS);
  }
}

/** Lists the partitions of the mirror topics of a scope. */
export async function partitionsOf({ client, name, topics }: MirrorScope): Promise<readonly MirrorPartition[]> {
  const pages = await allPages((page) => client.listMirrorPartitions({ parent: name, topics, ...page }));
  return pages.flatMap(({ mirrorPartitions }) => mirrorPartitions);
}
