import { BrokerPeers } from '@milena/broker-lifecycle';
import type { Plain } from '@milena/cluster-protocol';
import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import { linkCoordinator } from '@milena/mirror';
import { failure, success, type Result } from '@milena/model';
import type { Connector } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { BrokerModule } from '@milena/replica-manager';
import type { CoordinatorContext } from './coordinator-context';
import { OffsetCommitter } from './groups/offset-committer';
import { OffsetRewinder } from './groups/offset-rewinder';
import { registerLinkMetrics } from './link-metrics';
import { LinkWorker } from './link-worker';
import { testSource } from './source/test-source';

export interface MirrorCoordinatorOptions extends Omit<CoordinatorContext, 'peers'> {
  readonly connector: Connector;
}

/** One broker's part in the coordination of mirror links (decision 89). Its methods are `MirrorCoordinatorService`. */
export class MirrorCoordinator implements BrokerModule {
  readonly observer = undefined;
  readonly closesAfterReplicas = false;
  /** By link id. */
  readonly #workers = new Map<string, LinkWorker>();
  readonly #peers: BrokerPeers;
  readonly #context: CoordinatorContext;
  readonly #committer: OffsetCommitter;
  readonly #rewinder: OffsetRewinder;
  #isClosed = false;

  constructor(options: MirrorCoordinatorOptions) {
    this.#peers = new BrokerPeers(options, 'mirror');
    this.#context = { ...options, peers: this.#peers };
    this.#committer = new OffsetCommitter(this.#context);
    this.#rewinder = new OffsetRewinder(this.#context);
    registerLinkMetrics(this.#context, () => this.#workers.values());
  }

  start(): void {}

  /** Applies a metadata delta: takes over the links that are now this broker's, and gives up the others. */
  apply(delta: MetadataDelta, image: MetadataImage): void {
    if (this.#isClosed) return;
    this.#committer.apply(image);
    this.#rewinder.apply(delta, image);
    const { nodeId } = this.#context.config;
    for (const [id, worker] of this.#workers) {
      if (image.mirrorLink(worker.link.id) !== undefined && linkCoordinator(image, worker.link.id) === nodeId) continue;
      worker.close();
      this.#workers.delete(id);
    }
    for (const link of image.mirrorLinks.values()) {
      const worker = this.#workers.get(link.id);
      if (worker !== undefined) worker.apply(link, delta, image);
      else if (linkCoordinator(image, link.id) === nodeId)
        this.#workers.set(link.id, new LinkWorker(this.#context, link));
    }
  }

  async testSource(request: Plain<Rpc.TestMirrorSourceRequest>): Promise<Result<Plain<Rpc.TestMirrorSourceResponse>>> {
    const syncProblems = () => this.#workers.get(request.preflight?.linkId ?? '')?.syncProblems();
    return success(await testSource({ ...this.#context, syncProblems }, request));
  }

  describeLinks({
    linkId,
    includeSourceEnds,
  }: Plain<Rpc.DescribeMirrorLinksRequest>): Plain<Rpc.DescribeMirrorLinksResponse> {
    const workers = [...this.#workers.values()].filter(({ link }) => linkId === '' || link.id === linkId);
    return { links: workers.map((worker) => worker.status(includeSourceEnds)) };
  }

  async compareOffsets(
    request: Plain<Rpc.CompareMirrorOffsetsRequest>,
  ): Promise<Result<Plain<Rpc.CompareMirrorOffsetsResponse>>> {
    const worker = this.#workers.get(request.linkId);
    return (
      worker?.compare(request) ??
      failure('NOT_COORDINATOR', `Broker ${this.#context.config.nodeId} does not coordinate the mirror link.`)
    );
  }

  commitOffsets(
    request: Plain<Rpc.CommitMirrorOffsetsRequest>,
  ): Promise<Result<Plain<Rpc.CommitMirrorOffsetsResponse>>> {
    return this.#committer.commit(request);
  }

  close(): void {
    this.#isClosed = true;
    for (const worker of this.#workers.values()) worker.close();
    this.#workers.clear();
    this.#rewinder.close();
    this.#peers.close();
  }
}
