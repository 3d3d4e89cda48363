import type { Plain } from '@milena/cluster-protocol';
import type { CallSeries, ControllerCalls } from '@milena/controller-client';
import { noZnodes, type MetadataImage, type ZnodeEvent } from '@milena/metadata';
import { failure, invariant, success, type Result, type Steps } from '@milena/model';
import { BackgroundTask, TimeSlicer, type Platform, type TraceContext } from '@milena/platform';
import type { ListShimWatchesRequest, ListShimWatchesResponse } from '@milena/proto/node/shim';
import type { MetadataLog, SnapshotTriggers } from '@milena/raft-driver';
import {
  notWhitelisted,
  protectedDirectories,
  SUPPORTED_WORDS,
  WatchRegistry,
  type AttachedSession,
  type ClientTree,
  type RestrictedTree,
  type ServerRole,
  type ServerStatus,
  type Session,
} from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import { Availability, type FollowedLog } from './availability';
import { createCallController } from './call-controller';
import type { ClientChannel, ClientConnection } from './client-channel';
import { createEventSender } from './event-sender';
import { createFetchReadIndex } from './fetch-read-index';
import { FollowedTree } from './followed-tree';
import { fourLetterResponse } from './four-letter-response';
import { KafkaAuthorization } from './kafka-authorization';
import { listWatches } from './list-watches';
import { RejectionLog } from './rejection-log';
import { RequestStatistics } from './request-statistics';
import { needsAuthentication, UNAUTHENTICATED_WORDS, type SaslAuthentication } from './sasl-authentication';
import { ServedClient } from './served-client';
import { ServedClients } from './served-clients';
import type { ServerParts } from './server-parts';
import { SessionRenewal } from './session-renewal';
import { FiredWatchesSpan } from './tracing/fired-watches-span';
import { ZnodeWriter } from './writes/znode-writer';
import type { Sha1, ZookeeperSettings } from './zookeeper-settings';

/** Interval of the periodic check of quorum health and client timeouts. */
const CHECK_INTERVAL_MS = 100;
/** Time within which a connection must complete the handshake. */
const HANDSHAKE_MS = 10_000;
/** Time after the handshake within which a client must authenticate, if SASL is required. */
const AUTHENTICATION_MS = 10_000;
/** Scans of all watches that may be in progress at once. */
const WATCH_SCANS_MAX = 4;
/** Watch events that are looked up or sent in one step. */
const EVENTS_PER_STEP = 2_000;

export interface ZookeeperServerOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger' | 'tracer' | 'meter'>;
  readonly settings: ZookeeperSettings;
  readonly metadataLog: FollowedLog & Pick<MetadataLog, 'subscribe' | 'createSnapshot'>;
  /** When this node writes snapshots of the metadata. */
  readonly snapshotTriggers: SnapshotTriggers;
  readonly controllerChannel: ControllerCalls & CallSeries;
  readonly sha1: Sha1;
  /** The role of this node in the metadata quorum, for the four-letter words. */
  readonly role: () => ServerRole;
  /** Called when the shim starts or stops following a live quorum. */
  readonly onFollowing: (isFollowing: boolean) => void;
}

/** A ZooKeeper shim without its sockets. Clients that connect before `start` are disconnected. */
export class ZookeeperServer {
  /** The log of rejected clients, to which the listeners add those that exceed their limits. */
  readonly rejections: RejectionLog;
  readonly #availability: Availability;
  readonly #watches: WatchRegistry<AttachedClient>;
  readonly #clients = new ServedClients();
  readonly #renewal: SessionRenewal;
  readonly #checks: BackgroundTask;
  readonly #statistics: RequestStatistics;
  readonly #parts: Omit<ServerParts, 'logins'>;
  #clusterId: string | undefined;
  #followed: FollowedTree | undefined;
  #watchScanCount = 0;

  constructor(private readonly options: ZookeeperServerOptions) {
    const { platform, settings, metadataLog, controllerChannel, sha1 } = options;
    this.rejections = new RejectionLog(platform);
    this.#availability = new Availability(metadataLog, settings);
    this.#watches = new WatchRegistry(settings.watchLimits);
    this.#statistics = new RequestStatistics(platform.meter);
    const callController = createCallController(controllerChannel, platform);
    this.#renewal = new SessionRenewal({ platform, clients: this.#clients, callController, settings });
    this.#checks = new BackgroundTask(platform, {
      name: 'zookeeper-client-check',
      intervalMs: CHECK_INTERVAL_MS,
      run: () => this.#check(),
    });
    this.#parts = {
      platform,
      settings,
      sha1,
      watches: this.#watches,
      authorization: new KafkaAuthorization(settings, () => this.#tree()),
      clients: this.#clients,
      renewal: this.#renewal,
      statistics: this.#statistics,
      rejections: this.rejections,
      callController,
      writer: new ZnodeWriter(
        createCallController(controllerChannel.series(), platform),
        platform,
        settings.kafkaChroot,
      ),
      fetchReadIndex: createFetchReadIndex(controllerChannel, platform),
      service: (acceptsReadOnly) => this.#service(acceptsReadOnly),
      tree: () => this.#tree(),
      sendingEvents: () => this.#followed?.sendingEvents,
      takesZnodes: () => this.#followed?.takesZnodes === true,
      waitForZxid: (zxid, timeoutMs) => this.#followed?.waitFor(zxid, timeoutMs) ?? Promise.resolve(false),
    };
    this.#measure();
  }

  /** Starts following the metadata log of a cluster. */
  start(clusterId: string): void {
    invariant(this.#followed === undefined, 'a server must be started only once');
    const { platform, metadataLog, settings, snapshotTriggers } = this.options;
    this.#clusterId = clusterId;
    this.#followed = new FollowedTree({
      platform,
      metadataLog,
      snapshotTriggers,
      clusterId,
      hiddenListener: settings.hiddenListener,
      kafkaChroot: settings.kafkaChroot,
      onMountChange: (conflict) => this.#onMountChange(conflict),
      isWatched: () => this.#watches.count > 0,
      onEvents: (events, before, trace) => this.#fire(events, before, trace),
    });
    this.#renewal.start();
    void this.#checks.runNow();
  }

  /** Closes all client connections and stops following the log. */
  stop(): void {
    this.#checks.close();
    this.#renewal.stop();
    this.#followed?.close();
    for (const client of this.#clients.all()) client.close('server is stopping');
  }

  /** Serves a connection. `logins` is set if its port has SASL. */
  accept(channel: ClientChannel, logins?: SaslAuthentication): ClientConnection {
    const client = new ServedClient(channel, { ...this.#parts, logins });
    this.#clients.add(client);
    return client;
  }

  /** Returns the response to a four-letter word from the address `client`. `logins` is set if its port has SASL. */
  runFourLetterWord(word: string, logins?: SaslAuthentication, client = ''): string {
    const { settings } = this.options;
    const supported = SUPPORTED_WORDS.find((each) => each === word);
    if (supported === undefined) return notWhitelisted(word);
    const needsSasl = logins?.isRequired === true && !UNAUTHENTICATED_WORDS.includes(word);
    if (needsSasl || !settings.enabledWords.includes(supported)) {
      this.rejections.log(needsSasl ? 'saslRequired' : 'word', { client, word });
      return notWhitelisted(word);
    }
    const tree = this.#followed?.tree;
    const restricted = tree && this.#parts.authorization.anonymousTree(client);
    const hides = (path: string): boolean => restricted?.hides(path) === true;
    const status = this.#status(restricted);
    const isServing = status !== undefined && tree !== undefined;
    return fourLetterResponse(supported, {
      settings,
      serving: isServing ? { status, tree, watches: this.#watches, hides } : undefined,
    });
  }

  /** Returns the address of each session's client, or an empty string if the client is not connected to this shim. */
  clientAddresses(sessions: readonly AttachedSession[]): readonly string[] {
    return sessions.map((session) => this.#clients.carrying(session)?.channel.remoteAddress ?? '');
  }

  /** Returns the first watches that match a query of the admin API. */
  async listWatches(query: Plain<ListShimWatchesRequest>): Promise<Result<Plain<ListShimWatchesResponse>>> {
    if (this.#watchScanCount >= WATCH_SCANS_MAX)
      return failure('THROTTLING_QUOTA_EXCEEDED', `this shim is already serving ${WATCH_SCANS_MAX} lists of watches`);
    this.#watchScanCount += 1;
    const watched = { watches: this.#watches, znodes: this.#followed?.tree.znodes ?? noZnodes };
    const page = await listWatches(watched, query, new TimeSlicer(this.options.platform));
    this.#watchScanCount -= 1;
    return success(page);
  }

  /** Whether the shim follows a live quorum and has caught up with it. */
  isFollowing(): boolean {
    return this.#availability.state === 'following';
  }

  /** Returns a human-readable reason why `isFollowing` is false; otherwise undefined. */
  whyNotFollowing(): string | undefined {
    switch (this.#availability.state) {
      case 'starting':
        return this.#clusterId === undefined ? 'no controller has responded yet' : 'catching up with the metadata log';
      case 'following':
        return undefined;
      case 'stale':
      case 'lost':
        return 'no active controller';
    }
  }

  #service(acceptsReadOnly: boolean): 'none' | 'full' | 'read-only' {
    const { state, isReadOnly } = this.#availability;
    if (isReadOnly && acceptsReadOnly) return 'read-only';
    return state === 'following' || state === 'stale' ? 'full' : 'none';
  }

  #tree(): ClientTree {
    invariant(this.#followed !== undefined, 'the tree must exist before requests are handled');
    return this.#followed.tree;
  }

  /** No watch event describes this change, so clients must reconnect and set their watches again. */
  #onMountChange(conflict: string | undefined): void {
    const { platform, settings } = this.options;
    const facts = { chroot: settings.kafkaChroot, path: conflict };
    if (conflict === undefined)
      platform.logger.info(
        'mounted Kafka metadata as read-only znodes; closing client connections so that they reconnect',
        facts,
      );
    else
      platform.logger.warn(
        "failed to mount Kafka metadata: delete the client's znode or change zookeeper.kafka.chroot",
        facts,
      );
    for (const client of this.#clients.all()) client.close('Kafka metadata was mounted or unmounted');
  }

  *#fire(events: readonly ZnodeEvent[], before: MetadataImage, trace: TraceContext | undefined): Steps {
    const span = trace && new FiredWatchesSpan(this.options.platform.tracer, trace);
    const tree = this.#tree();
    const { authorization } = this.#parts;
    const send = createEventSender({ tree, before: before.znodes }, (event) => span?.add(event));
    let countInStep = 0;
    const deliver: typeof send = (client, event) => {
      countInStep += 1;
      send(client, event);
    };
    const hidden = (event: ZnodeEvent) => (client: AttachedClient) => {
      countInStep += 1;
      return authorization.treeOf(client)?.hides(event.path) === true;
    };
    for (const event of events) {
      if (countInStep >= EVENTS_PER_STEP) {
        countInStep = 0;
        yield;
      }
      countInStep += 1;
      const isProtected = authorization.isEnforced && tree.isKafkaPath(event.path);
      this.#watches.fire(event, deliver, isProtected ? hidden(event) : undefined);
    }
    if (before.acls !== tree.image.acls)
      for (const path of protectedDirectories(tree)) this.#watches.fireChildren(path, deliver);
    span?.end();
  }

  #check(): void {
    const { clock, logger } = this.options.platform;
    const nowMs = clock.monotonicMs();
    const { state: before, isReadOnly: wasReadOnly } = this.#availability;
    const isRestored = this.#followed?.isRestored === true;
    const { lastZxid } = this.#tree();
    const isBootstrapped = this.#followed?.isBootstrapped === true;
    const state = this.#availability.check(nowMs, { lastZxid, isRestored, isBootstrapped });
    if (this.#availability.isReadOnly && !wasReadOnly) {
      // A handshake that waits for a controller would delay the read-only session that its client can have now.
      for (const client of this.#clients.all())
        if (client.session === undefined) client.close('entering read-only mode');
    }
    if (state !== before) {
      logger.info('zookeeper shim availability changed', { state, before });
      if ((state === 'following') !== (before === 'following')) this.options.onFollowing(state === 'following');
    }
    for (const client of this.#clients.all()) this.#checkClient(client, nowMs);
  }

  #checkClient(client: AttachedClient, nowMs: number): void {
    const { session } = client;
    // Even a client that accepts a read-only server must reconnect, because only a handshake reports read-only mode.
    if (session !== undefined && this.#service(session.isReadOnly) === 'none') {
      client.close('metadata quorum lost');
    } else if (session !== undefined && this.#couldWrite(session)) {
      client.close('a read-write session is now available');
    } else if (
      session !== undefined &&
      nowMs - session.requestedMs > AUTHENTICATION_MS &&
      needsAuthentication(client.logins, session)
    ) {
      client.close('timed out waiting for SASL authentication');
    } else if (nowMs - client.lastContactMs > (session?.timeoutMs ?? HANDSHAKE_MS)) {
      client.close('client idle timeout');
    } else {
      this.#renewal.closeUnlessRenewed(client);
    }
  }

  /** Whether a read-only client would get a read-write session by reconnecting. */
  #couldWrite({ attached, isReadOnly }: Session): boolean {
    return attached === undefined && this.isFollowing() && (isReadOnly || this.#parts.takesZnodes());
  }

  #status(restricted: RestrictedTree | undefined): ServerStatus | undefined {
    const tree = this.#followed?.tree;
    const { state } = this.#availability;
    if (tree === undefined || state === 'starting') return undefined;
    const clients = this.#clients.all();
    return {
      version: this.options.settings.version,
      role: this.#availability.isReadOnly ? { mode: 'read-only' } : this.options.role(),
      latencyMs: this.#statistics.latencyMs,
      received: this.#statistics.received,
      sent: this.#statistics.sent,
      clients: clients.map(({ channel, outstanding, received, sent, session, statistics }) => ({
        session,
        statistics,
        address: channel.remoteAddress,
        queued: outstanding,
        received,
        sent,
      })),
      outstanding: clients.reduce((sum, { outstanding }) => sum + outstanding, 0),
      zxid: tree.lastZxid,
      znodeCount: (restricted ?? tree).znodeCount,
      ephemeralCount: tree.ephemeralCount,
      watchCount: this.#watches.count,
    };
  }

  #measure(): void {
    const { meter } = this.options.platform;
    meter.gauge(
      'zookeeper_server_sessions',
      'ZooKeeper sessions connected to this shim.',
      () => this.#clients.sessionCount,
    );
    meter.gauge('zookeeper_server_watches', 'Watches registered on this shim.', () => this.#watches.count);
    meter.gauge('zookeeper_server_znodes', 'Znodes in the tree.', () => this.#followed?.tree.znodeCount ?? 0);
    meter.gauge(
      'zookeeper_server_kafka_chroot_conflict',
      "1 while a client's znode keeps Kafka's metadata unmounted.",
      () => (this.#followed?.tree.mountConflict === undefined ? 0 : 1),
    );
    meter.gauge(
      'zookeeper_server_last_zxid',
      'Last zxid applied to the tree.',
      () => this.#followed?.tree.lastZxid ?? 0,
    );
  }
}
