import type { InternalTopic, Subtopology, Topology } from '@milena/group-metadata';

/**
 * Parses a topology from one word per subtopology, such as `1<*words<colours>*pairs!total`. `<` precedes a source, `>`
 * a sink and `!` a changelog. A star marks a repartition topic; `*words:4` fixes its partition count. All sources of a
 * subtopology are copartitioned.
 */
export function applicationOf(words: readonly string[], epoch = 0): Topology {
  return { epoch, subtopologies: words.map(subtopologyOf) };
}

function subtopologyOf(word: string): Subtopology {
  const [subtopologyId = ''] = /^[^<]*/.exec(word) ?? [];
  const after = (sign: string): string[] =>
    [...word.matchAll(/([<>!])([^<>!]+)/g)].flatMap(([, of, name = '']) => (of === sign ? [name] : []));
  const sources = after('<');
  const sourceTopics = sources.filter((name) => !name.startsWith('*'));
  const repartitionSourceTopics = sources.filter((name) => name.startsWith('*')).map((name) => internal(name.slice(1)));
  const group = {
    sourceTopics: sourceTopics.map((_, index) => index),
    sourceTopicRegex: [],
    repartitionSourceTopics: repartitionSourceTopics.map((_, index) => index),
  };
  return {
    subtopologyId,
    sourceTopics,
    sourceTopicRegex: [],
    repartitionSourceTopics,
    repartitionSinkTopics: after('>').map((name) => name.slice(1)),
    stateChangelogTopics: after('!').map(internal),
    copartitionGroups: sources.length > 1 ? [group] : [],
  };
}

function internal(text: string): InternalTopic {
  const [name = '', partitions = '0'] = text.split(':');
  return { name, partitions: Number(partitions), replicationFactor: 0, topicConfigs: [] };
}
