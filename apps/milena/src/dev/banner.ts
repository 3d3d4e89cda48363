import { DEVELOPMENT_DEFAULTS } from '@milena/config-schema';
import { shellWord } from '@milena/model';
import { DEMO_GROUPS, DEMO_TOPICS } from '../demo/demo-plan';
import { MONITOR } from './dev-kinds';
import { DEV_LINK } from './dev-options';
import { devRemoteDirectory } from './dev-tiered-storage';
import type { DevProcess } from './dev-cluster';
import { addressesOf, type DevAddresses } from './ready-line';

/** Maximum number of metrics URLs in the banner. The `--json` ready line lists all of them. */
const MONITORS_SHOWN = 3;

/** The content of the banner other than addresses. */
export interface BannerFacts {
  readonly data: string;
  /** The shell command that runs this CLI. */
  readonly milena: string;
  readonly readyAfterMs: number;
  readonly demo: boolean;
  readonly tiered: boolean;
  readonly developmentDefaults: boolean;
  /** The host that brokers advertise, if it is not the one on which they listen. */
  readonly advertise?: string | undefined;
  /** Whether other machines can connect without authentication. */
  readonly isOpen: boolean;
  /** What `--mirror` copies, in words. */
  readonly mirror?: string | undefined;
  /** Directory of the certificates and admin client configs, if the cluster is secured. */
  readonly security?: string | undefined;
}

/** Renders the banner of a ready cluster: its addresses and commands to try. */
export function banner(processes: readonly DevProcess[], facts: BannerFacts): string {
  const addresses = addressesOf(processes);
  const scheme = facts.security === undefined ? 'http' : 'https';
  const monitors = processes.flatMap(({ listeners }) => listeners[MONITOR] ?? []);
  const shown = monitors.slice(0, MONITORS_SHOWN).map((address) => `${scheme}://${address}/metrics`);
  const more = monitors.length > shown.length ? `and ${monitors.length - shown.length} more` : [];
  const defaults = Object.entries(DEVELOPMENT_DEFAULTS).map((setting) => setting.join('='));
  const places: readonly (readonly [string, string])[] = [
    ['web console', addresses.http.replace(/^([^,]+).*/, `${scheme}://$1/`)],
    ['Kafka', addresses.bootstrap],
    ['advertised', facts.advertise ?? ''],
    [
      'warning',
      facts.isOpen ? 'no authentication: anyone who reaches this machine can read and change everything' : '',
    ],
    ['admin, gRPC', addresses.admin],
    ['admin, HTTP', addresses.http.replaceAll(/[^,]+/g, `${scheme}://$&`)],
    ['schemas', addresses.registry.replaceAll(/[^,]+/g, `${scheme}://$&`)],
    ['ZooKeeper', addresses.zookeeper],
    ['controllers', addresses.controllers],
    ['metrics', shown.concat(more).join(', ')],
    ['demo', facts.demo ? demoText() : ''],
    ['object store', facts.tiered ? devRemoteDirectory(facts.data) : ''],
    ['mirror', facts.mirror ?? ''],
    ['defaults', facts.developmentDefaults ? `for development (--set changes them): ${defaults.join(', ')}` : ''],
    ['data', `${facts.data} (kept after Ctrl-C stops the cluster)`],
  ];
  const lines = places.filter(([, place]) => place !== '').map(([name, place]) => `  ${name.padEnd(14)}${place}`);
  const section = (title: string, commands: readonly string[]) => `${title}:\n  ${commands.join('\n  ')}\n\n`;
  const tiering = facts.tiered ? section('Try tiered storage', tieringCommands(addresses, facts)) : '';
  const mirror =
    facts.mirror === undefined
      ? ''
      : section('Watch the mirror, or make it writable', mirrorCommands(addresses, facts));
  const next = section('Try', whatToType(addresses, facts)) + tiering + mirror;
  return `\nMilena is ready after ${Math.round(facts.readyAfterMs)} ms.\n\n${lines.join('\n')}\n\n${next}`;
}

function demoText(): string {
  const topics = DEMO_TOPICS.map(({ name, recordsPerSecond }) => `${name} (${recordsPerSecond} records/s)`);
  const groups = DEMO_GROUPS.map(
    ({ groupId, workMs }) => `${groupId} (${workMs > 0 ? 'lags on purpose' : 'keeps up'})`,
  );
  return `${[...topics, ...groups].join(', ')}; stops with the cluster`;
}

function whatToType(addresses: DevAddresses, { milena, demo, security }: BannerFacts): string[] {
  const { bootstrap, admin, http, zookeeper, registry } = addresses;
  const first = (addresses: string) => addresses.split(',')[0] ?? '';
  const broker = shellWord(first(bootstrap));
  // Even the default address is spelled out: without it, the user's profile or environment would select the cluster.
  const atBroker = ` -b ${broker}`;
  if (security !== undefined) {
    return [
      `export MILENA_COMMAND_CONFIG=${shellWord(security)}/admin.properties`,
      `${milena} user set alice${atBroker}`,
      `${milena} acl allow alice READ,WRITE topic 'shop.*'${atBroker}`,
      `${milena} acl why alice READ,DELETE topic shop.orders${atBroker}`,
      `kcat -F ${shellWord(security)}/admin.kcat.conf -b ${broker} -L`,
      `${milena} audit verify ${shellWord(security)}/broker-1.audit`,
    ];
  }
  return [
    `${milena} topic create quickstart-events --partitions 3${atBroker}`,
    `echo hello | ${milena} produce quickstart-events${atBroker}`,
    `${milena} consume quickstart-events -o start -e${atBroker}`,
    ...(demo ? DEMO_GROUPS.map(({ groupId }) => `${milena} group describe ${groupId}${atBroker}`) : []),
    `kcat -b ${broker} -L`,
    ...(admin === '' ? [] : [`grpcurl -plaintext ${shellWord(first(admin))} list`]),
    ...(http === '' ? [] : [curlLine(first(http))]),
    ...(registry === '' ? [] : [`curl -s ${shellWord(`http://${first(registry)}/subjects`)}`]),
    ...(zookeeper === '' ? [] : [`zkCli.sh -server ${shellWord(first(zookeeper))} ls /brokers/ids`]),
    `${milena} quorum describe${atBroker}`,
  ];
}

function tieringCommands({ bootstrap }: DevAddresses, { milena }: BannerFacts): string[] {
  const atBroker = ` -b ${shellWord(bootstrap.split(',')[0] ?? '')}`;
  return [
    `${milena} topic create archive --config remote.storage.enable=true --config local.retention.ms=1000${atBroker}`,
    `seq 1000 | ${milena} produce archive${atBroker}`,
    `sleep 20; ${milena} topic describe archive${atBroker}`,
    `${milena} consume archive -o start -e${atBroker}`,
  ];
}

function mirrorCommands({ admin }: DevAddresses, { milena }: BannerFacts): string[] {
  return ['describe', 'failover'].map(
    (verb) => `${milena} mirror ${verb} ${DEV_LINK} --admin-server ${shellWord(admin)}`,
  );
}

function curlLine(http: string): string {
  const url = `http://${http}/milena.admin.v1.TopicService/ListTopics`;
  return `curl -s -H 'content-type: application/json' -d '{}' ${shellWord(url)}`;
}
