import { connect, type Socket } from 'node:net';
import { HOST, parseLine, readLines, sendLine, type Call, type Reply, type ServerAddress } from './json-lines';

/**
 * Sends control calls to the server. It keeps the process alive only while a call is in flight, and uses no timers,
 * which a test could fake.
 */
export class ControlClient {
  readonly #socket: Socket;
  readonly #waiting = new Map<Reply['id'], (reply: Omit<Reply, 'id'>) => void>();
  #calls = 0;
  #whyClosed: string | undefined;

  constructor({ port, token }: ServerAddress) {
    this.#socket = connect({ host: HOST, port, noDelay: true });
    this.#socket.on('close', () => this.close('the milena-kafka server has exited')).write(token);
    this.#socket.on('error', () => this.#socket.destroy());
    readLines(this.#socket, (line) => {
      // The greeting has no id, so no call waits for it.
      const reply = parseLine(line) as Reply;
      this.#waiting.get(reply.id)?.(reply);
    });
  }

  get isClosed(): boolean {
    return this.#whyClosed !== undefined;
  }

  async call(call: Omit<Call, 'id'>): Promise<unknown> {
    if (this.#whyClosed !== undefined) throw new Error(this.#whyClosed);
    const id = (this.#calls += 1);
    sendLine(this.#socket, { ...call, id });
    this.#socket.ref();
    const { result, error } = await new Promise<Omit<Reply, 'id'>>((resolve) => this.#waiting.set(id, resolve));
    this.#waiting.delete(id);
    if (this.#waiting.size === 0) this.#socket.unref();
    // Create the error here, so that its stack trace points to the calling test.
    if (error !== undefined) throw new Error(error);
    return result ?? undefined;
  }

  close(why: string): void {
    this.#whyClosed ??= why;
    this.#socket.destroy();
    for (const settle of this.#waiting.values()) settle({ error: why });
  }
}
