import { NO_TASKS, type Tasks, type Topology } from '@milena/group-metadata';
import type { GroupCoordinator } from '../group-coordinator';
import type { Moment } from '../moment';
import type { StreamsHeartbeatRequest } from '../streams-groups/streams-heartbeat';
import { shownStreamsHeartbeat } from './shown-streams';

/** What a thread of an application goes on with. */
interface Thread {
  epoch: number;
  endpointEpoch: number;
  assigned: Tasks;
}

/** Members of groups of Kafka Streams whose ids are their names; each goes on from what it was told. */
export class StreamsThreads {
  readonly #threads = new Map<string, Thread>();
  readonly #applications = new Map<string, Topology>();

  constructor(private readonly note: (line: string) => void) {}

  /** Threads of the group run this application from now on. */
  setApplication(groupId: string, topology: Topology): void {
    this.#applications.set(groupId, topology);
  }

  /** Joins with `joins`, which names its process; says what it has with `saysTasks`. */
  beat(
    { coordinator, now }: { readonly coordinator: GroupCoordinator; readonly now: Moment },
    name: string,
    {
      joins,
      saysTasks,
      ...said
    }: Partial<StreamsHeartbeatRequest> & {
      readonly groupId: string;
      readonly joins?: string;
      readonly saysTasks: boolean;
    },
  ): void {
    const thread = this.#threads.get(name) ?? { epoch: 0, endpointEpoch: -1, assigned: NO_TASKS };
    this.#threads.set(name, thread);
    const topology = this.#applications.get(said.groupId);
    const joining = { memberEpoch: 0, rebalanceTimeoutMs: 5_000, processId: joins ?? '', owned: NO_TASKS };
    const request: StreamsHeartbeatRequest = {
      ...{ memberId: name, memberEpoch: thread.epoch, endpointEpoch: thread.endpointEpoch },
      ...{ clientId: name, clientHost: `/${name}`, shutsDown: false, knowsClientTagStatus: true },
      ...(joins === undefined ? {} : { ...joining, ...(topology === undefined ? {} : { topology }) }),
      ...(saysTasks ? { owned: thread.assigned } : {}),
      ...said,
    };
    coordinator.streamsHeartbeat(request, now, (response) => {
      if (response.error === 'NONE') {
        thread.epoch = Math.max(0, response.memberEpoch);
        thread.endpointEpoch = response.endpointEpoch;
      }
      if (response.assigned !== undefined) thread.assigned = response.assigned;
      this.note(`${name}: ${shownStreamsHeartbeat(response)}`);
    });
  }
}
