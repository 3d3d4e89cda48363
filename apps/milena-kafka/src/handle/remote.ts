import type { Commands } from '../server/commands';

/** Runs a command of one cluster in the server. */
export type Remote = <Method extends keyof Commands>(
  method: Method,
  params?: Parameters<Commands[Method]>[0],
) => Promise<Awaited<ReturnType<Commands[Method]>>>;
