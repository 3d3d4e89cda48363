// A config that is documented as having an effect must not be silently ignored.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KeyTable } from '@milena/config-schema';
import {
  CLIENT_METRICS_KEYS,
  GROUP_CONFIG_KEYS,
  SERVER_KEYS,
  TOPIC_KEYS,
} from '../../libs/foundation/config-schema/src/config-tables.ts';
import { TOPIC_SYNONYMS } from '../../libs/foundation/config-schema/src/topic-synonyms.ts';

const ROOT = join(__dirname, '..', '..');

/** Code that no server runs, or that names configs without applying them. */
const NOT_A_READER =
  /\.spec\.ts$|\/(testing|gen|keys)\/|^libs\/(cli|harness)\/|\/(topic-synonyms|describe-config-entries|development-defaults|replication-settings)\.ts$/;

/** The configs whose names the code computes, with the text that computes them. */
const COMPUTED: readonly (readonly [keys: RegExp, code: string])[] = [
  [/^(leader|follower)\.replication\.throttled\.rate$/, '`${side}.replication.throttled.rate`'],
  [/^(leader|follower)\.replication\.throttled\.replicas$/, '`${side}.replication.throttled.replicas`'],
  [/^confluent\.(key|value)\.schema\.validation$/, 'config.boolean(`confluent.${part}.schema.validation`)'],
  [/^confluent\.(key|value)\.subject\.name\.strategy$/, '`confluent.${part}.subject.name.strategy`'],
  [/^reassignment\.throttled\.rate$/, 'REASSIGNMENT_THROTTLE_KEY'],
  [/^(zookeeper\.)?ssl\.(key|trust)store\.location$/, '`${store}.location`'],
  [/^(zookeeper\.)?ssl\.(key|trust)store\.type$/, '`${store}.type`'],
  [/^ssl\.(key|trust)store\.password$/, '`${store}.password`'],
  [/^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.num\.partitions$/, '}.num.partitions`'],
  [/^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.segment\.bytes$/, '}.segment.bytes`'],
];

/** The description of this config states that Milena ignores its value. */
const IGNORED = 'compression.lz4.level';

const code = globSync('libs/*/*/src/**/*.ts', { cwd: ROOT })
  .filter((path) => !NOT_A_READER.test(path))
  .map((path) => readFileSync(join(ROOT, path), 'utf8'))
  .join('\n');

function isNamed(key: string): boolean {
  return code.includes(`'${key}'`) || COMPUTED.some(([keys, text]) => keys.test(key) && code.includes(text));
}

/** Whether a server config is the default of a topic config, or the default or a bound of a group config. */
function isInherited(key: string): boolean {
  const [, protocol, rest] = /^group\.(\w+)\.(?:min\.|max\.)?(.*)$/.exec(key) ?? [];
  if ([`${protocol}.${rest}`, `${protocol}.num.${rest}`].some((each) => each in GROUP_CONFIG_KEYS)) return true;
  return Object.values(TOPIC_SYNONYMS).some((synonyms) => synonyms.some((synonym) => synonym.key === key));
}

describe.each(Object.entries<KeyTable>({ CLIENT_METRICS_KEYS, GROUP_CONFIG_KEYS, SERVER_KEYS, TOPIC_KEYS }))(
  '%s',
  (name, table) => {
    it('has only configs that production code reads, or that are marked idle', () => {
      const active = Object.keys(table).filter((key) => table[key]!.idle === undefined && key !== IGNORED);
      expect(active.filter((key) => !isNamed(key) && !(name === 'SERVER_KEYS' && isInherited(key)))).toEqual([]);
    });

    it('describes each config in complete sentences', () => {
      expect(Object.keys(table).filter((key) => !/^\S+ .*\.$/.test(table[key]!.doc))).toEqual([]);
    });
  },
);
