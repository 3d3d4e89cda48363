import type { Result } from '@milena/model';
import type { VoterChangeRequest } from '../../messages';
import { replicaKeyText } from '../../voters/replica-key';
import type { TestCluster } from '../test-cluster';
import type { TestNode } from '../test-node';

/** The fixture that the voter commands of transcripts operate on. */
export interface VoterCommandContext {
  cluster(): TestCluster;
  node(id: string | undefined): TestNode;
  /** Adds a line to the transcript output. */
  trace(line: string): void;
}

type Run = (words: readonly string[]) => readonly string[] | void;

/**
 * Creates the transcript commands for dynamic voters. The leader's response to a request is printed when it arrives.
 *
 *   add ID at=NODE timeout=MS ack=append           sends AddVoter, with the endpoint of NODE (default: of ID)
 *   remove ID                                      sends RemoveVoter
 *   upgrade LEVEL validate                         upgrades kraft.version, or with `validate` only validates the upgrade
 *   bootstrap ID PEER..                            sets the node's bootstrap servers to the peers' current endpoints
 *   disk-replaced ID | moved ID PORT               replaces the disk, or changes the port, of a stopped node
 *   cluster joiners=1 joinerflush=1 autojoin=true  number of controllers that are not voters; their flush time in ms;
 *                                                  whether controllers add themselves to the voter set
 *   cluster directories=true                       static voters have directory ids, which are not in the configuration
 *   voters                                         prints the voter set in effect on every running node
 */
export function voterCommands(fixture: VoterCommandContext): Readonly<Record<string, Run>> {
  const send = (request: VoterChangeRequest): void => {
    fixture.node('leader').serve(request, ({ error, ...response }) => {
      const why = 'message' in response ? `: ${response.message}` : '';
      const verb = request.type.slice(0, -'Voter'.length);
      fixture.trace(`request to ${verb} ${replicaKeyText(request.voter)}: ${error}${why}`);
    });
  };
  return {
    add: ([id, ...words]) => {
      const given = Object.fromEntries(words.map((word) => word.split('=', 2) as [string, string]));
      const { self, endpoint } = fixture.node(given['at'] ?? id);
      if (endpoint === undefined) throw new Error(`node ${self.id} has no endpoint`);
      send({
        type: 'addVoter',
        voter: fixture.node(id).self,
        endpoint,
        timeoutMs: Number(given['timeout'] ?? 1000),
        ackWhenCommitted: given['ack'] !== 'append',
      });
    },
    remove: ([id]) => {
      const { raft } = fixture.node('leader');
      const voter = raft?.voters.voter(Number(id))?.key ?? fixture.node(id).self;
      send({ type: 'removeVoter', voter });
    },
    upgrade: ([level, how]) => {
      let outcome: Result<void> | undefined;
      fixture.node('leader').input((raft) => {
        const { epoch } = raft.leadership;
        outcome = raft.upgradeKraftVersion({ epoch, version: Number(level), validateOnly: how === 'validate' });
      });
      const end = outcome?.ok === false ? `${outcome.error.code}: ${outcome.error.message}` : 'NONE';
      return [`request to raise kraft.version to ${level}: ${end}`];
    },
    'disk-replaced': ([id]) => {
      fixture.node(id).replaceDisk();
    },
    bootstrap: ([id, ...peers]) => {
      fixture.node(id).addresses = peers.flatMap((peer) => fixture.node(peer).endpoint ?? []);
    },
    moved: ([id, port]) => {
      fixture.node(id).move(Number(port));
    },
    voters: () => [...fixture.cluster().nodes.values()].filter((node) => node.isUp()).map(votersOf),
  };
}

function votersOf({ id, raft }: TestNode): string {
  const voters = raft?.voters.voters ?? [];
  const names = voters.map(({ key, endpoint }) => {
    const port = endpoint.port === 9093 ? '' : ` (port ${endpoint.port})`;
    return `${replicaKeyText(key)}${port}`;
  });
  return `${id} has the voters ${names.join(' ')}`.trimEnd();
}
