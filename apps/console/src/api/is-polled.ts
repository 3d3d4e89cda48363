import type { Query } from '@tanstack/react-query';

/** Whether a view repeats a query by itself. The others, such as a balance plan, are too expensive to repeat unasked. */
export const isPolled = (query: Query): boolean =>
  query.observers.some(({ options: { refetchInterval: every } }) =>
    typeof every === 'function' ? every(query) : every,
  );
