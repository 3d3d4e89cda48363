/** The topic in a resource name such as `topics/orders` or `topics/orders/partitions/0`. */
export const topicOf = (name: string): string => name.split('/')[1] ?? '';
