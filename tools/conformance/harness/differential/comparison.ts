// Sends the same requests to two servers and compares the responses.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { differences } from './differences.ts';
import { checkAgainstKnown } from './known-differences.ts';

/** A client of one of the two servers. It records the responses to compare by request name. */
export interface RecordingServer {
  readonly responses: ReadonlyMap<string, unknown>;
  close(): void;
}

/** A file in `areas/`. It gets the result of the comparison's `open`. */
interface Area {
  sendRequests: (server: RecordingServer) => Promise<unknown>;
}

/**
 * A comparison defined by a directory with `known-differences.txt` and `areas/`, whose files export `sendRequests(server)`.
 * `open(address, run)` creates the `server`, which records responses by name in `responses`. `reference` is the display
 * name of the first server.
 */
export class Comparison<Address = string> {
  /** The names of all areas. */
  readonly areas: string[];
  #directory;
  #reference;
  #open;

  constructor({
    directory,
    reference,
    open,
  }: {
    directory: string;
    reference: string;
    open: (address: Address, run: string) => RecordingServer;
  }) {
    this.#directory = directory;
    this.#reference = reference;
    this.#open = open;
    this.areas = readdirSync(join(directory, 'areas')).map((file) => file.replace('.ts', ''));
  }

  /** Runs the given areas in sequence and reports the result of each to `print`. */
  async compare(
    addresses: readonly Address[],
    { areas = this.areas, print = () => {} }: { areas?: string[]; print?: (line: string) => void } = {},
  ) {
    const found = [];
    let requests = 0;
    for (const area of areas) {
      const started = performance.now();
      const outcome = await this.#compareArea(area, addresses);
      found.push(...outcome.found);
      requests += outcome.requests;
      const counts = `${outcome.requests} requests, ${outcome.found.length} differences`;
      print(`${area}: ${counts}, ${Math.round(performance.now() - started)} ms`);
    }
    const file = join(this.#directory, 'known-differences.txt');
    return { requests, found, complaints: checkAgainstKnown(found, { areas, file, reference: this.#reference }) };
  }

  /** A difference is `{ name, reference, milena }`, its name as in known-differences.txt. */
  async #compareArea(area: string, addresses: readonly Address[]) {
    const { sendRequests }: Area = await import(join(this.#directory, 'areas', `${area}.ts`));
    const run = Date.now().toString(36);
    const servers = addresses.map((address) => this.#open(address, run));
    const names = [this.#reference, 'Milena'];
    const pending = servers.map((server, index) =>
      sendRequests(server).catch((error: Error) => {
        throw new Error(`${area}: ${names[index]}: ${error.message}`, { cause: error });
      }),
    );
    try {
      await Promise.all(pending);
    } finally {
      for (const server of servers) server.close();
    }
    const [reference, milena] = servers.map(({ responses }) => responses);
    const found = [...new Set([...reference!.keys(), ...milena!.keys()])].flatMap((title) =>
      differences(reference!.get(title), milena!.get(title)).map((difference) => ({
        name: [area, title, difference.path].filter((part) => part !== '').join(': '),
        ...difference,
      })),
    );
    return { requests: reference!.size, found };
  }
}

/** `compare.ts REFERENCE MILENA [AREA...]`: compares two servers that are already running, given as HOST:PORT. */
export async function compareRunning(comparison: Comparison, [reference, milena, ...areas]: string[]) {
  const wanted = areas.length === 0 ? {} : { areas };
  const { complaints } = await comparison.compare([reference!, milena!], { ...wanted, print: console.log });
  for (const line of complaints) console.log(line);
}
