/** The process state that commands depend on. */
export interface ProgramContext {
  readonly environment: NodeJS.ProcessEnv;
}
