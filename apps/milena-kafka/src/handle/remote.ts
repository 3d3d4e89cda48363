import type { Commands } from '../server/commands';

/** Has the server carry out a command of one cluster. */
export type Remote = <Method extends keyof Commands>(
  method: Method,
  ...args: Parameters<Commands[Method]>
) => Promise<Awaited<ReturnType<Commands[Method]>>>;
