import type { Commands } from '../server/commands';

/** Runs a command of one cluster in the server. */
export type Remote = <Method extends keyof Commands>(
  method: Method,
  ...args: Parameters<Commands[Method]>
) => Promise<Awaited<ReturnType<Commands[Method]>>>;
