import { alterUserScramCredentialsRpc } from '@milena/cluster-protocol';
import {
  alterUserScramCredentials,
  scramSecretRecords,
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
} from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import type { ControllerApi } from './controller-api';

/** The controller's handler of AlterUserScramCredentials requests. */
export const alterUserScramCredentialsApi: ControllerApi<
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse
> = {
  rpc: alterUserScramCredentialsRpc,
  async handle(controller, request, origin) {
    const { logger, random } = controller.options.platform;
    const decideOn = (image: MetadataImage) => {
      const decision = alterUserScramCredentials(image, request);
      const secret = scramSecretRecords(image, (count) => random.bytes(count), decision.records);
      return { ...decision, records: [...secret, ...decision.records] };
    };
    const result = await controller.submit(decideOn, {
      operation: 'alter user SCRAM credentials',
      timeoutMs: request.timeoutMs,
      ...origin,
    });
    if (!result.ok) return result;
    const users = result.value.users.filter((each) => each.result.ok).map(({ user }) => user);
    if (users.length > 0) logger.info('altered SCRAM credentials', { users: users.slice(0, 10) });
    return result;
  },
};
