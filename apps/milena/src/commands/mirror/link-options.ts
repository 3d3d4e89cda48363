import { count, durationMs, isoTime } from '@milena/cli-runtime';
import { Option, type Command } from 'commander';
import { byteRate } from '../byte-rate';
import { reportTime } from '../report-time';

/** The options that configure a link. In an update, an option that is not given leaves its setting unchanged. */
export interface LinkOptions {
  readonly source?: string | undefined;
  readonly sourceConfig?: string | undefined;
  readonly topics?: readonly string[];
  readonly excludeTopics?: readonly string[];
  /** False for `--no-groups`. */
  readonly groups?: readonly string[] | false;
  readonly excludeGroups?: readonly string[];
  readonly acls?: boolean;
  readonly quotas?: boolean;
  readonly schemas?: boolean;
  readonly followTruncation?: boolean;
  readonly compact?: boolean;
  /** Bytes per second. */
  readonly rateLimit?: number;
  /** Milliseconds since 1970. */
  readonly since?: number;
  readonly replicationFactor?: number;
}

const SWITCHES = [
  ['acls', 'Also mirror ACLs', 'Stop mirroring ACLs'],
  ['quotas', 'Also mirror client quotas', 'Stop mirroring client quotas'],
  ['schemas', "Also mirror the schema registry's topic", 'Stop mirroring schemas'],
  [
    'follow-truncation',
    'Delete mirrored records that the source has lost',
    'Stop a partition whose source is truncated',
  ],
  ['compact', 'Compact mirror topics before they are writable', 'Do not compact mirror topics'],
] as const;

/** Adds the options of `LinkOptions`. Only an update has the options that turn a setting off. */
export function addLinkOptions(command: Command, use: 'create' | 'update'): Command {
  command
    .option('--source <host:port>', 'Brokers of the source cluster, comma-separated (default: from --source-config)')
    .addOption(sourceConfigOption())
    .addOption(topicsOption().makeOptionMandatory(use === 'create'))
    .option('--exclude-topics <pattern>', 'Topics to leave out; repeatable', patterns)
    .option('--groups <pattern>', 'Groups whose offsets to mirror (default: all); repeatable', patterns)
    .option('--no-groups', 'Mirror no group offsets')
    .option('--exclude-groups <pattern>', 'Groups to leave out; repeatable', patterns)
    .option(
      '--rate-limit <bytes per second>',
      'Limit each broker to this rate, such as 50MiB; 0 for no limit',
      byteRate,
    )
    .addOption(sinceOption())
    .option('--replication-factor <n>', 'Replicas of new mirror topics (default: as in the source)', count);
  for (const [name, on, off] of SWITCHES) {
    command.option(`--${name}`, on);
    if (use === 'update') command.option(`--no-${name}`, off);
  }
  return command;
}

export function sourceConfigOption(): Option {
  return new Option('--source-config <file>', 'Kafka client properties with the TLS and SASL settings for the source');
}

export function topicsOption(): Option {
  const description = 'Topics to mirror: a name, or a regular expression for the whole name; repeatable';
  return new Option('--topics <pattern>', description).argParser(patterns);
}

export function sinceOption(): Option {
  const description =
    'Skip records older than a duration such as 1h, or than a time such as 2026-01-31T12:00:00Z, except in compacted topics';
  return new Option('--since <duration or time>', description).argParser((text) => {
    const sinceMs = isoTime(text) ?? Math.max(0, Date.now() - durationMs(text));
    reportTime('--since', sinceMs);
    return sinceMs;
  });
}

/** Collects patterns. An empty one adds nothing, so that `--exclude-topics ''` clears the list. */
function patterns(text: string, before: readonly string[] | false | undefined): readonly string[] {
  return [...(before || []), ...(text === '' ? [] : [text])];
}
