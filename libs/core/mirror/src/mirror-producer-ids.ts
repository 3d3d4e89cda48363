/** A cluster that has had a link allocates producer ids from here on, far above those of an Apache Kafka source. */
export const MIRROR_PRODUCER_IDS_FROM = 2 ** 48;
