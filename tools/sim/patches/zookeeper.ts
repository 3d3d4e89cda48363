// Planted bugs in the controller's handling of ZooKeeper sessions. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const ZOOKEEPER_BUGS: PatchedBug[] = [
  {
    // No profile: it needs a long partition that leaves a shim with the deposed controller, and no such seed is known.
    bug: 'sessions renewed by a deposed controller',
    spec: 'znodes/session-expiry.spec.ts',
    patches: [
      {
        file: 'renew-zookeeper-sessions-api.ts',
        find: 'await options.metadataLog.confirmLeadership(epoch)',
        replace: 'success(undefined)',
      },
    ],
  },
  {
    bug: 'a new controller grants sessions no full timeout',
    profile: 'zookeeper',
    patches: [
      {
        file: 'znodes/session-expiry.ts',
        after: 'restart(this.controller.latestImage.znodes,',
        find: 'this.controller.nowMs()',
        replace: 'this.controller.nowMs() - 6_000',
      },
    ],
  },
];
