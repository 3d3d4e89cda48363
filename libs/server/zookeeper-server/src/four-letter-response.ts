import { unreachable } from '@milena/model';
import {
  clientSessionId,
  consText,
  dumpText,
  mntrText,
  NOT_SERVING,
  settingsText,
  srvrText,
  sessionIdText,
  statText,
  watchGroupsText,
  wchsText,
  type SupportedWord,
  type ClientTree,
  type ServerStatus,
  type WatchGroups,
  type WatchRegistry,
} from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import type { ZookeeperSettings } from './zookeeper-settings';

/** The state of a shim that is serving clients. */
export interface ServingFacts {
  readonly status: ServerStatus;
  readonly tree: ClientTree;
  readonly watches: WatchRegistry<AttachedClient>;
  /** Whether Kafka's ACLs hide a path from the caller. */
  readonly hides: (path: string) => boolean;
}

/** Inputs of the four-letter words. `serving` is undefined while the shim serves no clients. */
export interface FourLetterFacts {
  readonly settings: ZookeeperSettings;
  readonly serving: ServingFacts | undefined;
}

/** Returns the complete response to a four-letter word. */
export function fourLetterResponse(word: SupportedWord, { settings, serving }: FourLetterFacts): string {
  switch (word) {
    case 'ruok':
      return 'imok';
    case 'conf':
      return settingsText(settings.configuration);
    case 'envi':
      return `Environment:\n${settingsText({ 'zookeeper.version': settings.version, ...settings.environment })}`;
    case 'isro':
      if (serving === undefined) return 'null';
      return serving.status.role.mode === 'read-only' ? 'ro' : 'rw';
    default:
      return serving === undefined ? NOT_SERVING : respondWhileServing(word, serving);
  }
}

function respondWhileServing(
  word: Exclude<SupportedWord, 'ruok' | 'conf' | 'envi' | 'isro'>,
  serving: ServingFacts,
): string {
  const { status, tree, watches } = serving;
  switch (word) {
    case 'srvr':
      return srvrText(status);
    case 'stat':
      return statText(status);
    case 'mntr':
      return mntrText(status);
    case 'cons':
      return consText(status);
    case 'dump': {
      const sessions = [...tree.znodes.sessions()].map(({ id, timeoutMs }) => ({
        sessionId: clientSessionId(id),
        timeoutMs,
      }));
      return dumpText({ sessions, ephemerals: [...tree.ephemerals()] });
    }
    case 'wchs':
      return wchsText(watches);
    case 'wchc':
      return watchGroupsText(pathsBySession(serving));
    case 'wchp':
      return watchGroupsText(sessionsByPath(serving));
    default:
      return unreachable(word);
  }
}

function* pathsBySession({ watches, hides }: ServingFacts): WatchGroups {
  for (const [client, paths] of watches.byWatcher()) yield [sessionOf(client), visible(paths, hides)];
}

function* visible(paths: Iterable<string>, hides: ServingFacts['hides']): Iterable<string> {
  for (const path of paths) if (!hides(path)) yield path;
}

function* sessionsByPath({ watches, hides }: ServingFacts): WatchGroups {
  for (const [path, clients] of watches.byPath()) if (!hides(path)) yield [path, Array.from(clients, sessionOf)];
}

function sessionOf({ session }: AttachedClient): string {
  return sessionIdText(session?.id ?? 0n);
}
