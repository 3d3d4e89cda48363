import { MalformedInput } from '@milena/bytes';
import type { AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse } from '@milena/controller';
import { recordMessageOf, scramMechanismOnWire } from '@milena/metadata';
import type { Offset } from '@milena/model';
import type { AlterationOutcome } from '@milena/proto/controller/client_admin';
import { ControllerService } from '@milena/proto/controller/controller';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

const userScramCredentialMessage = recordMessageOf('UserScramCredentialRecord');

/** Creates, replaces and deletes SCRAM credentials (KIP-554). */
export const alterUserScramCredentialsRpc = defineRpc(
  ControllerService.method.alterUserScramCredentials,
  {
    toWire: ({ principal, deletions, upsertions, timeoutMs }: AlterUserScramCredentialsRequest) => ({
      principal,
      deletions: deletions.map(({ user, mechanism }) => ({ user, mechanism: scramMechanismOnWire.toWire(mechanism) })),
      upsertions: upsertions.map((credential) =>
        userScramCredentialMessage.toMessage({ type: 'UserScramCredentialRecord', ...credential }),
      ),
      timeoutMs,
    }),
    fromWire: (message): AlterUserScramCredentialsRequest => ({
      principal: message.principal,
      deletions: message.deletions.map(({ user, mechanism }) => ({
        user,
        mechanism: scramMechanismOnWire.fromWire(mechanism),
      })),
      upsertions: message.upsertions.map((upsertion) => {
        const { type: _type, ...credential } = userScramCredentialMessage.fromMessage(upsertion);
        return credential;
      }),
      timeoutMs: naturalFromWire(message.timeoutMs, 'timeout'),
    }),
  },
  {
    toWire: ({ users, metadataOffset }: AlterUserScramCredentialsResponse) => ({
      users: users.map(({ user, result }) => ({ user, outcome: outcomeToWire(result) })),
      metadataOffset: BigInt(metadataOffset),
    }),
    fromWire: (message): AlterUserScramCredentialsResponse => ({
      users: message.users.map(({ user, outcome }) => ({
        user,
        result: outcomeFromWire(existing(outcome), () => null),
      })),
      metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
    }),
  },
);

function existing(outcome: AlterationOutcome | undefined): AlterationOutcome {
  if (outcome === undefined) throw new MalformedInput('the response has no outcome');
  return outcome;
}
