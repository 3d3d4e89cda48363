import {
  registerContractMethods,
  type ChannelContractSubject,
  type ChannelContractFixture,
  type CurrentChannelFixture,
} from './channel-contract-fixture';
import { describeBidirectionalStreams } from './channel-contract-streams';
import { describeUnaryCalls } from './channel-contract-unary';

function describeConnector(current: CurrentChannelFixture): void {
  it('distinguishes a port that refuses connections from one that accepts them', async () => {
    const { subject, server } = current();
    const { connector } = subject;
    expect(await subject.settle(connector.refuses(server.endpoint, 1000))).toBe(false);
    expect(await subject.settle(connector.refuses(await subject.unusedEndpoint(), 1000))).toBe(true);
    await server.stop();
    expect(await subject.settle(connector.refuses(server.endpoint, 1000))).toBe(true);
  });
}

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
    describeConnector(() => setting);
  });
}
