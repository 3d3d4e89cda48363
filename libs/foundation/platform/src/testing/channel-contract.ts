import {
  registerContractMethods,
  type ChannelContractSubject,
  type ChannelContractFixture,
} from './channel-contract-fixture';
import { describeBidirectionalStreams } from './channel-contract-streams';
import { describeUnaryCalls } from './channel-contract-unary';

/** Defines the contract tests that every Connector and its ServiceHost must pass, in the calling spec file. */
export function describeChannelContract(name: string, makeSubject: () => Promise<ChannelContractSubject>): void {
  describe(`${name} satisfies the Channel contract`, () => {
    let setting: ChannelContractFixture;
    beforeEach(async () => {
      const subject = await makeSubject();
      const accepted: ChannelContractFixture['accepted'][number][] = [];
      const server = await subject.startServer((host) => registerContractMethods(host, accepted));
      setting = { subject, server, accepted, channel: subject.connector.connect(server.endpoint, 'test') };
    });
    afterEach(async () => {
      setting.channel.close();
      await setting.subject.cleanUp();
    });
    describeUnaryCalls(() => setting);
    describeBidirectionalStreams(() => setting);
  });
}
