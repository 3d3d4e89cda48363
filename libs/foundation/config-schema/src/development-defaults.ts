/** What holds where programs are written and tested, in place of the defaults of services: nobody waits for a group. */
export const DEVELOPMENT_DEFAULTS = {
  'group.initial.rebalance.delay.ms': '0',
  'group.disconnected.member.timeout.ms': '500',
} as const;
