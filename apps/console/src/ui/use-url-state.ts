import { useLocation } from 'wouter';
import { useSearch } from 'wouter/use-browser-location';

/**
 * A value in the query string of the URL; `fallback` is left out. A change replaces the history entry, unless it is a
 * selection that the Back button should undo (`isStep`).
 */
export function useUrlState(
  name: string,
  fallback = '',
  { isStep = false } = {},
): readonly [string, (value: string) => void] {
  const [path, navigate] = useLocation();
  // This hook returns the raw query string. The one in wouter's root decodes it, so a `%` in a name would be decoded twice.
  const value = new URLSearchParams(useSearch()).get(name) ?? fallback;
  const set = (next: string): void => {
    const parameters = new URLSearchParams(location.search);
    if (next === fallback) parameters.delete(name);
    else parameters.set(name, next);
    navigate(parameters.size === 0 ? path : `${path}?${parameters}`, { replace: !isStep || next === fallback });
  };
  return [value, set];
}
