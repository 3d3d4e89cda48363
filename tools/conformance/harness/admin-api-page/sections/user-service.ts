import type { AdminResponse } from '../../clients/admin-messages.ts';
import { milenaJson } from '../../cluster.ts';
import { expect } from '../../process.ts';
import type { AfterHooks } from '../run-section.ts';

export const after: AfterHooks = {
  async SetUserPassword({ cluster }) {
    expect(!Buffer.concat(cluster.errors).includes('correct-horse-battery'), 'a node logged the password');
    const users = await milenaJson('user', 'list', '--bootstrap-server', cluster.bootstrap);
    expect(
      users.some(({ user }) => user === 'alice'),
      `Kafka's protocol lists ${JSON.stringify(users)}`,
    );
  },
  async GetCaller({ cluster }) {
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
    const caller = await milenaJson('whoami', '--admin-server', gateway);
    expect(caller.principal === 'User:ANONYMOUS' && caller.superUser, `milena whoami: ${JSON.stringify(caller)}`);
  },
  ExplainAccess(_page, stdout) {
    const { decision }: AdminResponse<'UserService/ExplainAccess'> = JSON.parse(stdout);
    expect(decision!.cause === 'CAUSE_NO_MATCHING_ACL', `ExplainAccess: ${stdout}`);
  },
};
