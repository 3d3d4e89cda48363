// Sends the same requests to two servers and compares the responses.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { differences } from './differences.mjs';
import { judge } from './known-differences.mjs';

/**
 * A comparison defined by a directory with `known-differences.txt` and `areas/`, whose files export `ask(server)`.
 * `open(address, run)` creates the `server`, which records responses by name in `answers`. `reference` is the display
 * name of the first server.
 */
export class Comparison {
  #folder;
  #reference;
  #open;

  constructor({ folder, reference, open }) {
    this.#folder = folder;
    this.#reference = reference;
    this.#open = open;
    /** The names of all areas. */
    this.areas = readdirSync(join(folder, 'areas')).map((file) => file.replace('.mjs', ''));
  }

  /** Runs the given areas in sequence and reports the result of each to `print`. */
  async compare(
    addresses,
    /** @type {{ areas?: string[], print?: (line: string) => void }} */ { areas = this.areas, print = () => {} } = {},
  ) {
    const found = [];
    let questions = 0;
    for (const area of areas) {
      const started = performance.now();
      const outcome = await this.#compareArea(area, addresses);
      found.push(...outcome.found);
      questions += outcome.questions;
      const counts = `${outcome.questions} questions, ${outcome.found.length} differences`;
      print(`${area}: ${counts}, ${Math.round(performance.now() - started)} ms`);
    }
    const file = join(this.#folder, 'known-differences.txt');
    return { questions, found, complaints: judge(found, { areas, file, reference: this.#reference }) };
  }

  /** A difference is `{ name, reference, milena }`, its name as in known-differences.txt. */
  async #compareArea(area, addresses) {
    const { ask } = await import(join(this.#folder, 'areas', `${area}.mjs`));
    const run = Date.now().toString(36);
    const servers = addresses.map((address) => this.#open(address, run));
    const names = [this.#reference, 'Milena'];
    const asked = servers.map((server, index) =>
      ask(server).catch((error) => {
        error.message = `${area}: ${names[index]}: ${error.message}`;
        throw error;
      }),
    );
    try {
      await Promise.all(asked);
    } finally {
      for (const server of servers) server.close();
    }
    const [reference, milena] = servers.map(({ answers }) => answers);
    const found = [...new Set([...reference.keys(), ...milena.keys()])].flatMap((question) =>
      differences(reference.get(question), milena.get(question)).map((difference) => ({
        name: [area, question, difference.path].filter((part) => part !== '').join(': '),
        ...difference,
      })),
    );
    return { questions: reference.size, found };
  }
}

/**
 * `compare.mjs REFERENCE MILENA [AREA...]`: compares two servers that are already running, given as HOST:PORT.
 * @param {Comparison} comparison
 * @param {string[]} args
 */
export async function compareRunning(comparison, [reference, milena, ...areas]) {
  const wanted = areas.length === 0 ? {} : { areas };
  const { complaints } = await comparison.compare([reference, milena], { ...wanted, print: console.log });
  for (const line of complaints) console.log(line);
}
