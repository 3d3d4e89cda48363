import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { silentLogger } from '@milena/platform';
import { spawnWithWatchdog } from './spawn-with-watchdog';

/** Sends its arguments and one variable, and then blocks. */
const PROGRAM = 'process.send([process.pid, process.argv[1], process.env.NAME], () => { for (;;); })';

describe('spawnWithWatchdog', () => {
  const spawned: ChildProcess[] = [];

  /** Starts the program. `beforeWatchdog` runs between the start of the child and that of its watchdog. */
  function start(beforeWatchdog = (): void => {}): ChildProcess {
    return spawnWithWatchdog({
      argv: [process.execPath, '-e', PROGRAM, 'a "$b" c'],
      env: { NAME: 'value' },
      logger: silentLogger,
      spawn(program, args, options) {
        if (spawned.length === 1) beforeWatchdog();
        const child = spawn(program, args, options);
        spawned.push(child);
        return child;
      },
    });
  }

  /** Does what the kernel does when the parent is killed. */
  function closePipes(): void {
    for (const { stdin } of spawned) stdin?.destroy();
  }

  afterEach(() => {
    for (const each of spawned.splice(0)) each.kill('SIGKILL');
  });

  it('runs the program as the child, and kills it when the parent ends', async () => {
    const child = start();
    expect((await once(child, 'message'))[0]).toEqual([child.pid, 'a "$b" c', 'value']);
    closePipes();
    expect(await once(child, 'exit')).toEqual([null, 'SIGKILL']);
  });

  it('does not run the program if the parent ends before the watchdog has started', async () => {
    const child = start(closePipes);
    expect(await Promise.race([once(child, 'exit'), once(child, 'message')])).toEqual([1, null]);
  });

  it('runs the program if the watchdog cannot be started', async () => {
    const child = start(() => {
      throw new Error('spawn ENOMEM');
    });
    expect(await once(child, 'message')).toBeDefined();
  });
});
