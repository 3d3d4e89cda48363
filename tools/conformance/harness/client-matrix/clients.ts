// The clients of the matrix, each with the version it is pinned to and the command of its program.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../cluster.ts';
import { goClient, kafkaClassPath, python, pythonClients } from '../prerequisites.ts';

type Command = [program: string, args: string[]];

const here = (...path: string[]) => join(import.meta.dirname, ...path);

function versionIn(file: string, pattern: RegExp) {
  const [, version] = pattern.exec(readFileSync(file, 'utf8')) ?? [];
  if (version === undefined) throw new Error(`${file} pins nothing that fits ${pattern}`);
  return version;
}

const ofPython = (name: string, directory = name, shown = name) => ({
  name: directory,
  shown,
  version: pythonClients.find((each) => each.startsWith(`${name}==`))?.split('==')[1],
  command: (): Command => [python(), [here(directory, 'client.py')]],
});
const nodeFindings = (name: string, shown: string) => ({
  name,
  shown,
  version: versionIn(join(root, 'package.json'), new RegExp(`"${shown}": "([^"]+)"`)),
  command: (): Command => [process.execPath, [here(name, 'client.ts')]],
});
const ofGo = (name: string, module: string) => ({
  name,
  shown: name,
  version: versionIn(here('go.mod'), new RegExp(`${module} v(\\S+)`)),
  command: (): Command => [goClient(name), []],
});

const java = {
  name: 'java',
  shown: "Apache Kafka's Java clients",
  version: versionIn(here('..', 'kafka-tools', 'pom.xml'), /<version>(\d+\.\d+\.\d+)<\/version>/),
  command: (): Command => [
    'java',
    ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), here('java', 'Client.java')],
  ],
};

export const clients = [
  java,
  ofPython('confluent-kafka', 'librdkafka', 'librdkafka (confluent-kafka)'),
  ofGo('franz-go', 'github.com/twmb/franz-go'),
  ofGo('sarama', 'github.com/IBM/sarama'),
  ofPython('kafka-python'),
  ofPython('aiokafka'),
  nodeFindings('kafkajs', 'kafkajs'),
  nodeFindings('platformatic', '@platformatic/kafka'),
];
