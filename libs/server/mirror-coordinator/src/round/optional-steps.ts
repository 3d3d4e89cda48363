import type { OptionalStep } from './round';

/** The steps that a link runs on request. */
export const OPTIONAL_STEPS: readonly OptionalStep[] = [];
