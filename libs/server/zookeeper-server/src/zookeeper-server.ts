import type { ZnodeEvent, ZnodesImage } from '@milena/metadata';
import { invariant } from '@milena/model';
import type { Platform, Timer } from '@milena/platform';
import type { CallSeries, ControllerCalls, MetadataLog, SnapshotTriggers } from '@milena/raft-driver';
import {
  notWhitelisted,
  WatchRegistry,
  type ClientTree,
  type ServerRole,
  type ServerStatus,
  type Session,
} from '@milena/zookeeper';
import { Availability, type FollowedLog } from './availability';
import { createCallController } from './call-controller';
import type { ClientChannel, ClientConnection } from './client-channel';
import { FollowedTree } from './followed-tree';
import { fourLetterAnswer } from './four-letter-answer';
import { createAskLeaderPosition } from './leader-position';
import { RequestStatistics } from './request-statistics';
import type { AttachedClient } from './attached-client';
import { isStranger, WORDS_BEFORE_LOGIN, type SaslLogins } from './sasl-login';
import { ServedClient } from './served-client';
import { ServedClients } from './served-clients';
import type { ServerParts } from './server-parts';
import { SessionRenewal } from './session-renewal';
import { createEventSender } from './event-sender';
import { ZnodeWriter } from './znode-writer';
import type { Sha1, ZookeeperSettings } from './zookeeper-settings';

/** How often it is looked whether the quorum is followed and which clients have fallen silent. */
const LOOK_INTERVAL_MS = 100;
/** How long a connection may take to shake hands. */
const HANDSHAKE_MS = 10_000;
/** How long after that to log in, where it has to. */
const LOGIN_MS = 10_000;

/** What a server is made from. */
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
  /** Told when it begins or ceases to follow a live quorum. */
  readonly onFollowing: (isFollowing: boolean) => void;
}

/** A ZooKeeper shim minus its sockets. Clients may come before `start`; they are sent away. */
export interface ZookeeperServer {
  /** Follows the metadata log of a cluster. */
  start(clusterId: string): void;
  /** Closes all clients and follows no more. */
  stop(): void;
  /** Serves a connection. `logins` is set if its port has SASL. */
  accept(channel: ClientChannel, logins?: SaslLogins): ClientConnection;
  /** Answers a four-letter word. `logins` is set if its port has SASL. */
  answerWord(word: string, logins?: SaslLogins): string;
  /** Whether a live quorum is followed and all that it committed before is in the tree. */
  isFollowing(): boolean;
  /** One line for people: why not, while it does not. */
  whyNotFollowing(): string | undefined;
}

/** Makes a server. */
export function createZookeeperServer(options: ZookeeperServerOptions): ZookeeperServer {
  return new Server(options);
}

class Server implements ZookeeperServer {
  readonly #options: ZookeeperServerOptions;
  readonly #availability: Availability;
  readonly #watches: WatchRegistry<AttachedClient>;
  readonly #clients = new ServedClients();
  readonly #renewal: SessionRenewal;
  readonly #statistics: RequestStatistics;
  readonly #parts: Omit<ServerParts, 'logins'>;
  #clusterId: string | undefined;
  #followed: FollowedTree | undefined;
  #timer: Timer | undefined;

  constructor(options: ZookeeperServerOptions) {
    const { platform, settings, metadataLog, controllerChannel, sha1 } = options;
    this.#options = options;
    this.#availability = new Availability(metadataLog, settings);
    this.#watches = new WatchRegistry(settings.watchLimits);
    this.#statistics = new RequestStatistics(platform.meter);
    const callController = createCallController(controllerChannel, platform);
    this.#renewal = new SessionRenewal({ platform, clients: this.#clients, callController, settings });
    this.#parts = {
      platform,
      settings,
      sha1,
      watches: this.#watches,
      clients: this.#clients,
      renewal: this.#renewal,
      statistics: this.#statistics,
      callController,
      writer: new ZnodeWriter(
        createCallController(controllerChannel.series(), platform),
        platform.timers,
        settings.kafkaChroot,
      ),
      askLeaderPosition: createAskLeaderPosition(controllerChannel, platform),
      service: (acceptsReadOnly) => this.#service(acceptsReadOnly),
      tree: () => this.#tree(),
      takesZnodes: () => this.#followed?.takesZnodes === true,
      waitForZxid: (zxid, timeoutMs) => this.#followed?.waitFor(zxid, timeoutMs) ?? Promise.resolve(false),
    };
    this.#measure();
  }

  start(clusterId: string): void {
    invariant(this.#followed === undefined, 'a server starts once');
    const { platform, metadataLog, settings, snapshotTriggers } = this.#options;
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
      onEvents: (events, before) => this.#fire(events, before),
    });
    this.#renewal.start();
    this.#look();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#renewal.stop();
    this.#followed?.close();
    for (const client of this.#clients.all()) client.close('the server stops');
  }

  accept(channel: ClientChannel, logins?: SaslLogins): ClientConnection {
    const client = new ServedClient(channel, { ...this.#parts, logins });
    this.#clients.add(client);
    return client;
  }

  answerWord(word: string, logins?: SaslLogins): string {
    const { settings } = this.#options;
    if (logins?.isRequired === true && !WORDS_BEFORE_LOGIN.includes(word)) return notWhitelisted(word);
    const [status, tree] = [this.#status(), this.#followed?.tree];
    const isServing = status !== undefined && tree !== undefined;
    return fourLetterAnswer(word, {
      settings,
      serving: isServing ? { status, tree, watches: this.#watches } : undefined,
    });
  }

  isFollowing(): boolean {
    return this.#availability.state === 'following';
  }

  whyNotFollowing(): string | undefined {
    switch (this.#availability.state) {
      case 'starting':
        return this.#clusterId === undefined ? 'no controller has answered yet' : 'the metadata log is not read yet';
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
    invariant(this.#followed !== undefined, 'requests are taken when there is a tree');
    return this.#followed.tree;
  }

  /** No watch event describes this change, so clients must reconnect and set their watches again. */
  #onMountChange(conflict: string | undefined): void {
    const { platform, settings } = this.#options;
    const facts = { chroot: settings.kafkaChroot, path: conflict };
    if (conflict === undefined) platform.logger.info('mounted Kafka metadata', facts);
    else
      platform.logger.warn(
        "failed to mount Kafka metadata: delete the client's znode or change zookeeper.kafka.chroot",
        facts,
      );
    for (const client of this.#clients.all()) client.close('Kafka metadata was mounted or unmounted');
  }

  #fire(events: readonly ZnodeEvent[], before: ZnodesImage): void {
    const send = createEventSender({ tree: this.#tree(), before });
    for (const event of events) this.#watches.fire(event, send);
  }

  #look(): void {
    const { clock, timers, logger } = this.#options.platform;
    const nowMs = clock.monotonicMs();
    const { state: before, isReadOnly: wasReadOnly } = this.#availability;
    const isRestored = this.#followed?.isRestored === true;
    const state = this.#availability.check(nowMs, { lastZxid: this.#tree().lastZxid, isRestored });
    if (this.#availability.isReadOnly && !wasReadOnly) {
      // A handshake that waits for a controller would delay the read-only session that its client can have now.
      for (const client of this.#clients.all()) if (client.session === undefined) client.close('read-only mode begins');
    }
    if (state !== before) {
      logger.info('service of zookeeper clients changed', { state, before });
      if ((state === 'following') !== (before === 'following')) this.#options.onFollowing(state === 'following');
    }
    for (const client of this.#clients.all()) this.#lookAt(client, nowMs);
    this.#timer = timers.after(LOOK_INTERVAL_MS, () => this.#look());
  }

  #lookAt(client: AttachedClient, nowMs: number): void {
    const { session } = client;
    // Who takes a read-only server must still be told that it meets one, which only a handshake can.
    if (session !== undefined && this.#service(session.isReadOnly) === 'none') {
      client.close('the quorum is lost');
    } else if (session !== undefined && this.#couldWrite(session)) {
      client.close('it can have a session that writes');
    } else if (session !== undefined && !this.#renewal.isRenewed(session)) {
      client.close('its session is not renewed');
    } else if (session !== undefined && nowMs - session.askedMs > LOGIN_MS && isStranger(client.logins, session)) {
      client.close('it has not logged in');
    } else if (nowMs - client.lastHeardMs > (session?.timeoutMs ?? HANDSHAKE_MS)) {
      client.close('nothing was heard of it');
    }
  }

  /** Whether a client that can only read would fare better with a new connection. */
  #couldWrite({ attached, isReadOnly }: Session): boolean {
    return attached === undefined && this.isFollowing() && (isReadOnly || this.#parts.takesZnodes());
  }

  #status(): ServerStatus | undefined {
    const tree = this.#followed?.tree;
    const { state } = this.#availability;
    if (tree === undefined || state === 'starting') return undefined;
    const clients = this.#clients.all();
    return {
      version: this.#options.settings.version,
      role: this.#availability.isReadOnly ? { mode: 'read-only' } : this.#options.role(),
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
      znodeCount: tree.znodeCount,
      ephemeralCount: tree.ephemeralCount,
      watchCount: this.#watches.count,
    };
  }

  #measure(): void {
    const { meter } = this.#options.platform;
    meter.gauge('zookeeper_server_sessions', 'Sessions with a connection.', () => this.#clients.sessionCount);
    meter.gauge('zookeeper_server_watches', 'Watches set.', () => this.#watches.count);
    meter.gauge('zookeeper_server_znodes', 'Znodes in the tree.', () => this.#followed?.tree.znodeCount ?? 0);
    meter.gauge(
      'zookeeper_server_kafka_chroot_conflict',
      "1 while a client's znode keeps Kafka's metadata unmounted.",
      () => (this.#followed?.tree.mountConflict === undefined ? 0 : 1),
    );
    meter.gauge('zookeeper_server_last_zxid', 'Newest zxid in the tree.', () => this.#followed?.tree.lastZxid ?? 0);
  }
}
