const FORBIDDEN = /[\u0000-\u001f\u007f-\u009f\ud800-\uf8ff\ufff0-\uffff]/;

/**
 * Whether a string is a valid znode path: it starts with a slash and does not end with one, has no empty, `.` or `..`
 * segment, and has no control, surrogate or private-use character.
 */
export function isZnodePath(path: string): boolean {
  if (path === '/') return true;
  if (!path.startsWith('/') || path.endsWith('/') || FORBIDDEN.test(path)) return false;
  return path
    .slice(1)
    .split('/')
    .every((segment) => segment !== '' && segment !== '.' && segment !== '..');
}
