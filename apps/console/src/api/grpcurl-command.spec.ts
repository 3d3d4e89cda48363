import { BrokerService } from '@milena/proto/admin/broker';
import { RecordService } from '@milena/proto/admin/record';
import { GroupService } from '@milena/proto/admin/group';
import { UserService } from '@milena/proto/admin/user';
import { execFileSync } from 'node:child_process';
import { grpcurlCommand } from './grpcurl-command';

const PLAINTEXT = { address: 'localhost:9644', usesTls: false, user: undefined };

/** The arguments that a shell passes to grpcurl. */
function shellArguments(command: string, variables = 'password=secret'): string[] {
  const script = `grpcurl() { printf '%s\\0' "$@"; }; ${variables}; ${command}`;
  return execFileSync('sh', ['-c', script], { encoding: 'utf8', stdio: 'pipe' }).split('\0').slice(0, -1);
}

describe('grpcurlCommand', () => {
  it.each(["it's", '":null}', '$(exit 1) `exit 1`', "'; exit 1; '", 'a\\\n"b"'])(
    'passes the name %j through the shell',
    (id) => {
      const command = grpcurlCommand(GroupService.method.deleteGroup, { name: `groups/${id}` }, PLAINTEXT);
      const data = JSON.stringify({ name: `groups/${id}` });
      const method = 'milena.admin.v1.GroupService/DeleteGroup';
      expect(shellArguments(command)).toEqual(['-plaintext', '-d', data, 'localhost:9644', method]);
    },
  );

  it('does not pass control characters to the terminal', () => {
    const target = { ...PLAINTEXT, user: 'a\u001b[201~' };
    const command = grpcurlCommand(GroupService.method.deleteGroup, { name: 'groups/\u009b\u202e' }, target);
    expect(command).toMatch(/^[ -~\n]+$/);
  });

  it('does not put the secret into a value that begins like a hidden one', () => {
    const request = { name: 'brokers/1', set: { a: ':null,' } };
    const command = grpcurlCommand(BrokerService.method.updateBrokerConfigs, request, PLAINTEXT);
    expect(shellArguments(command, 'secret=hunter2')).toContain(JSON.stringify(request));
  });

  it('authenticates as the user, with the password from a shell variable', () => {
    const user = `${'x'.repeat(60)}'$(exit 1)`;
    const command = grpcurlCommand(UserService.method.getCaller, {}, { address: '[::1]:9644', usesTls: true, user });
    const header = `authorization: Basic ${btoa(`${user}:secret`)}`;
    expect(shellArguments(command).slice(0, 5)).toEqual(['-cacert', 'ca.crt', '-H', header, '[::1]:9644']);
  });

  it('never shows a password, and does not run without one', () => {
    const request = { name: 'users/alice', password: 'hunter2' };
    const command = grpcurlCommand(UserService.method.setUserPassword, request, PLAINTEXT);
    expect(command).not.toContain('hunter2');
    expect(() => shellArguments(command)).toThrow('secret');
    expect(shellArguments(command, "secret='a b'")).toContain('{"name":"users/alice","password":"a b"}');
  });

  it('never shows the value of a password config', () => {
    const request = { name: 'brokers/1', set: { 'listener.name.a.ssl.key.password': 'hunter2' } };
    expect(grpcurlCommand(BrokerService.method.updateBrokerConfigs, request, PLAINTEXT)).not.toContain('hunter2');
  });

  it('does not round a 64-bit number', () => {
    const request = { range: { case: 'beforeOffset', value: 2n ** 63n - 1n } } as const;
    expect(grpcurlCommand(RecordService.method.deleteRecords, request, PLAINTEXT)).toContain('"9223372036854775807"');
  });
});
