/** The name of a simulation profile. */
export type ProfileName =
  | 'quorum'
  | 'controller'
  | 'zookeeper'
  | 'cluster'
  | 'bit-rot'
  | 'fencing'
  | 'combined'
  | 'kafka-client'
  | 'schema-registry'
  | 'tiered-storage'
  | 'tiering-operator'
  | 'backup'
  | 'mirror'
  | 'balancing'
  | 'machines'
  | 'zookeeper-mode'
  | 'migration';
