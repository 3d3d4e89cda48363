import type { InternalTopic, Subtopology, Topology } from '@milena/group-metadata';

/**
 * A topology in short: a word for each subtopology, as `1<*words<colours>*pairs!total`. It reads what follows `<`, writes what follows `>`
 * and keeps what follows `!`; a star marks topics that records are passed on by, `*words:4` with so many partitions. All that a
 * subtopology reads has to have the same number of partitions.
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
