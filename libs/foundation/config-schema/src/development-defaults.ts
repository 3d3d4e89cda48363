/**
 * Defaults for development and test clusters, in place of the production defaults. They make consumer groups rebalance
 * without delay.
 */
export const DEVELOPMENT_DEFAULTS = {
  'group.initial.rebalance.delay.ms': '0',
  'group.disconnected.member.timeout.ms': '500',
} as const;
