import { CONFIG_SOURCES } from '@milena/config-schema';
import { ORIGIN_CONFIG } from '../sync/origin-config';
import { findingAbout, type PreflightFinding } from './finding';
import type { PreflightInput, PreflightTopic } from './preflight-input';

const MIN_ISR = 'min.insync.replicas';
const UNCLEAN_ELECTION = 'unclean.leader.election.enable';

/** The other keys whose broker default is not mirrored, and changes how a topic stores its records. */
const STORAGE_KEYS = [
  'compression.type',
  'flush.messages',
  'flush.ms',
  'min.cleanable.dirty.ratio',
  'segment.bytes',
  'segment.ms',
] as const;

/** The configs of source topics that the preflight check reads. */
export const PREFLIGHT_CONFIG_KEYS: readonly string[] = [ORIGIN_CONFIG, MIN_ISR, UNCLEAN_ELECTION, ...STORAGE_KEYS];

type Topics = readonly (readonly [name: string, topic: PreflightTopic])[];

/** Compares what these topics inherit from the brokers of the source with what they would get in this cluster. */
export function configFindings(input: PreflightInput, topics: Topics): readonly PreflightFinding[] {
  const weaker = new Set<string>();
  const weakerTopics: string[] = [];
  const different = new Set<string>();
  for (const [name, topic] of topics) {
    const reasons = [...weakerDefaults(input, topic), ...fewerReplicas(input, name, topic)];
    for (const reason of reasons) weaker.add(reason);
    if (reasons.length > 0) weakerTopics.push(name);
    for (const key of STORAGE_KEYS) {
      const config = topic.configs.find((each) => each.name === key);
      if (config === undefined || config.configSource === CONFIG_SOURCES.default) continue;
      const value = inherited(topic, key);
      const local = input.defaults.text(key);
      if (value !== undefined && value !== local) different.add(`${key} from ${value} to ${local}`);
    }
  }
  const [first = ''] = weakerTopics;
  const affected = weakerTopics.length > 1 ? `${weakerTopics.length} topics, such as ${first},` : `Topic ${first}`;
  const remedy =
    'For a config, set the default here with `milena config set broker default KEY=VALUE`, or set it on the source topics.';
  return [
    ...findingAbout(
      'DURABILITY_REDUCED',
      [...weaker],
      (named) =>
        `${affected} would be less durable here: ${named}. ${remedy} For more replicas, add brokers and reassign the existing mirrors.`,
    ),
    ...findingAbout(
      'DEFAULTS_DIFFER',
      [...different],
      (named) => `The topics would get this cluster's defaults, which changes ${named}. ${remedy}`,
    ),
  ];
}

/** The value that a source topic has from its brokers. A value that is set on the topic is mirrored. */
function inherited({ configs }: PreflightTopic, key: string): string | undefined {
  const config = configs.find(({ name }) => name === key);
  return config?.configSource === CONFIG_SOURCES.topic ? undefined : (config?.value?.slice(0, 40) ?? undefined);
}

function weakerDefaults({ defaults }: PreflightInput, topic: PreflightTopic): readonly string[] {
  const reasons: string[] = [];
  const minIsr = Number(inherited(topic, MIN_ISR));
  if (minIsr > defaults.number(MIN_ISR)) reasons.push(`${MIN_ISR} ${defaults.number(MIN_ISR)} instead of ${minIsr}`);
  if (inherited(topic, UNCLEAN_ELECTION) === 'false' && defaults.boolean(UNCLEAN_ELECTION))
    reasons.push(`${UNCLEAN_ELECTION} true instead of false`);
  return reasons;
}

function fewerReplicas({ image, settings }: PreflightInput, name: string, topic: PreflightTopic): readonly string[] {
  // A replication factor in the link's settings is the administrator's explicit choice.
  const wanted = Math.min(topic.replicationFactor, settings.replicationFactor || Infinity);
  const local = image.topicByName(name)?.partition(0)?.replicas.length ?? image.brokers().length;
  return local < wanted ? [`replication factor ${local} instead of ${topic.replicationFactor}`] : [];
}
