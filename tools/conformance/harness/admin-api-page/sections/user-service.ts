import { milenaJson } from '../../cluster.ts';
import { expect } from '../../process.ts';

export const after = {
  async SetUserPassword({ cluster }) {
    expect(!Buffer.concat(cluster.errors).includes('correct-horse-battery'), 'a node logged the password');
    const users = await milenaJson('user', 'list', '--bootstrap-server', cluster.bootstrap);
    expect(
      users.some(({ user }) => user === 'alice'),
      `Kafka's protocol lists ${JSON.stringify(users)}`,
    );
  },
  async GetCaller({ cluster }) {
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0], 'GRPC');
    const caller = await milenaJson('whoami', '--admin-server', gateway);
    expect(caller.principal === 'User:ANONYMOUS' && caller.superUser, `milena whoami: ${JSON.stringify(caller)}`);
  },
  ExplainAccess(_page, stdout) {
    expect(JSON.parse(stdout).decision.cause === 'CAUSE_NO_MATCHING_ACL', `ExplainAccess: ${stdout}`);
  },
};
