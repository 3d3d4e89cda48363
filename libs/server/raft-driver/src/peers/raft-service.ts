import {
  addVoterRpc,
  beginQuorumEpochRpc,
  describeQuorumRpc,
  describeReplicaRpc,
  endQuorumEpochRpc,
  fetchSnapshotRpc,
  raftFetchRpc,
  readIndexRpc,
  removeVoterRpc,
  type Rpc,
  updateVoterRpc,
  voteRpc,
} from '@milena/cluster-protocol';
import { failure, type Result, success } from '@milena/model';
import type {
  CallContext,
  ChannelFailure,
  ChannelStream,
  ServiceHost,
  StreamHandlers,
  TraceContext,
} from '@milena/platform';
import type { OutgoingResponse, RaftRequest, RaftResponse } from '@milena/raft';
import type { VoterAccess } from '../raft-driver-options';

/** The callbacks to which a RaftService passes incoming requests. */
export interface RaftServiceHandlers {
  readonly voterAccess: VoterAccess | undefined;
  /** False while the node cannot serve requests: it has not started, or is stopping. */
  accepts(): boolean;
  onRequest(requestId: number, request: RaftRequest, trace: TraceContext | undefined): void;
  /** Called when the caller no longer waits for the response. */
  onRequestCancelled(requestId: number): void;
  /** Called when a replica's most recent Fetch stream broke. */
  onReplicaLost(replicaId: number, failure: ChannelFailure): void;
}

/** The server side of the Raft RPCs. */
export interface RaftService {
  /** Sends a response, or drops it if the caller no longer waits for it. */
  respond(response: OutgoingResponse): void;
  /** Fails all pending requests and cancels the Fetch streams. */
  close(): void;
}

const OVERTAKEN = failure('INVALID_UPDATE_VERSION', 'the voter set has changed since the request was sent; retry');

type Reply = (response: RaftResponse | undefined) => void;

type ServeUnary = <Request extends RaftRequest, Response extends RaftResponse>(
  rpc: Rpc<Request, Response>,
  isResponse: (response: RaftResponse) => response is Response,
) => void;

function asObserver(request: RaftRequest): RaftRequest {
  return request.type === 'fetch' || request.type === 'fetchSnapshot' ? { ...request, isObserverOnly: true } : request;
}

function withFencingToken(request: RaftRequest, { metadataOffset }: CallContext): RaftRequest {
  const isFenced = request.type === 'addVoter' || request.type === 'removeVoter';
  return isFenced && metadataOffset !== undefined ? { ...request, knownHighWatermark: metadataOffset } : request;
}

/** Registers the Raft RPCs on `host`. */
export function createRaftService(host: ServiceHost, handlers: RaftServiceHandlers): RaftService {
  const waiting = new Map<number, Reply>();
  const streams = new Set<ChannelStream>();
  const newestStreamOf = new Map<number, ChannelStream>();
  let nextRequestId = 1;

  function accept(method: string, caller: CallContext, request: RaftRequest, reply: Reply): void {
    const { voterAccess } = handlers;
    const requestId = nextRequestId++;
    waiting.set(requestId, (response) => {
      if (response?.error === 'CLUSTER_AUTHORIZATION_FAILED') voterAccess?.onDenied(method, caller);
      reply(response);
    });
    handlers.onRequest(requestId, voterAccess?.allows(caller) === false ? asObserver(request) : request, caller.trace);
  }

  const serveUnary: ServeUnary = (rpc, isResponse) => {
    host.unary(rpc.method, (bytes, caller) => {
      const request = rpc.decodeRequest(bytes);
      if (!handlers.accepts()) return Promise.resolve(notServing());
      return new Promise<Result<Uint8Array>>((resolve) => {
        accept(rpc.method, caller, withFencingToken(request, caller), (response) => {
          // The call itself fails, like any overtaken admin request, so that the metrics of gRPC calls count it.
          if (response?.error === 'INVALID_UPDATE_VERSION') return resolve(OVERTAKEN);
          const fits = response !== undefined && isResponse(response);
          resolve(fits ? success(rpc.encodeResponse(response)) : notServing());
        });
      });
    });
  };

  serveUnaryRpcs(serveUnary);

  host.stream(raftFetchRpc.method, (stream, caller): StreamHandlers => {
    let replicaId: number | undefined;
    let awaited: number | undefined;
    streams.add(stream);
    return {
      onMessage(bytes) {
        const request = raftFetchRpc.decodeRequest(bytes);
        // Only one fetch may be in flight, because responses carry no correlation id.
        if (!handlers.accepts() || awaited !== undefined) return stream.cancel();
        // A stream belongs to one replica, so that its failure can be attributed to that replica.
        if (replicaId !== undefined && replicaId !== request.replica.id) return stream.cancel();
        replicaId = request.replica.id;
        newestStreamOf.set(replicaId, stream);
        awaited = nextRequestId;
        accept(raftFetchRpc.method, caller, request, (response) => {
          awaited = undefined;
          if (response?.type === 'fetch') stream.send(raftFetchRpc.encodeResponse(response));
        });
      },
      onClosed(failed) {
        streams.delete(stream);
        stream.end();
        if (awaited !== undefined && waiting.delete(awaited)) handlers.onRequestCancelled(awaited);
        if (replicaId === undefined || newestStreamOf.get(replicaId) !== stream) return;
        newestStreamOf.delete(replicaId);
        if (failed !== undefined) handlers.onReplicaLost(replicaId, failed);
      },
    };
  });

  return {
    respond({ requestId, response }) {
      const reply = waiting.get(requestId);
      waiting.delete(requestId);
      reply?.(response);
    },
    close() {
      for (const response of waiting.values()) response(undefined);
      waiting.clear();
      for (const stream of streams) stream.cancel();
    },
  };
}

function serveUnaryRpcs(serveUnary: ServeUnary): void {
  serveUnary(voteRpc, (response) => response.type === 'vote');
  serveUnary(beginQuorumEpochRpc, (response) => response.type === 'beginQuorumEpoch');
  serveUnary(endQuorumEpochRpc, (response) => response.type === 'endQuorumEpoch');
  serveUnary(describeQuorumRpc, (response) => response.type === 'describeQuorum');
  serveUnary(readIndexRpc, (response) => response.type === 'readIndex');
  serveUnary(describeReplicaRpc, (response) => response.type === 'describeReplica');
  serveUnary(fetchSnapshotRpc, (response) => response.type === 'fetchSnapshot');
  serveUnary(addVoterRpc, (response) => response.type === 'addVoter');
  serveUnary(removeVoterRpc, (response) => response.type === 'removeVoter');
  serveUnary(updateVoterRpc, (response) => response.type === 'updateVoter');
}

function notServing(): Result<Uint8Array> {
  return failure('BROKER_NOT_AVAILABLE', 'this node is not serving Raft requests: it is starting or stopping');
}
