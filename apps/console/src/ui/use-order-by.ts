import { useUrlState } from './use-url-state';

/**
 * The `order_by` of a list (AIP-132) and its setter, stored in the URL. An order that none of `columns` offers counts as
 * `fallback`: the gateway would reject it, and without a table the user could not choose another one.
 */
export function useOrderBy(
  columns: readonly { readonly sortField?: string }[],
  fallback = '',
): readonly [string, (orderBy: string) => void] {
  const [order, setOrder] = useUrlState('order', fallback);
  const field = order.replace(/ desc$/, '');
  return [columns.some(({ sortField }) => sortField === field) ? order : fallback, setOrder];
}
