import type { CallRequest } from './zookeeper-call';

/** Converts a client path to a server path by prepending `chroot`. An empty chroot is the root. */
function pathAtServer(chroot: string, path: string): string {
  return chroot !== '' && path === '/' ? chroot : `${chroot}${path}`;
}

/** Converts a server path to a client path by stripping `chroot`. */
export function pathBelow(chroot: string, path: string): string {
  return path === chroot ? '/' : path.slice(chroot.length);
}

/** Returns the request with `chroot` prepended to all its paths. */
export function requestAtServer(chroot: string, request: CallRequest): CallRequest {
  if (request.operation === 'closeSession') return request;
  if (request.operation !== 'multi') return { ...request, path: pathAtServer(chroot, request.path) };
  return { ...request, steps: request.steps.map((step) => ({ ...step, path: pathAtServer(chroot, step.path) })) };
}
