/** Runs the tasks of each key one at a time, in the order of their arrival. The caller bounds the number of tasks. */
export class KeyedMutex<Key> {
  /** By key, the end of its last task. */
  readonly #tails = new Map<Key, Promise<unknown>>();

  async run<T>(key: Key, task: () => Promise<T>): Promise<T> {
    const result = (this.#tails.get(key) ?? Promise.resolve()).then(task, task);
    this.#tails.set(key, result);
    try {
      return await result;
    } finally {
      if (this.#tails.get(key) === result) this.#tails.delete(key);
    }
  }
}
