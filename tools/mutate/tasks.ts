// What tools/mutate sends to its worker processes, and what they send back.

export type TestKind = 'spec' | 'simulation';

/** A test as it runs without a mutant. `steps` counts the mutant switches that it passes. */
export interface SurveyedTest {
  index: number;
  kind: TestKind;
  ms: number;
  steps: number;
  /** Ids of mutants. */
  reached: number[];
}

/** Without `panel`, the worker surveys all tests. */
export interface Task {
  mutant?: number;
  panel?: Pick<SurveyedTest, 'index' | 'steps'>[];
}

export interface TaskResult {
  tests?: SurveyedTest[];
  killedBy?: TestKind;
  /** Why the run cannot go on. */
  problem?: string;
}
