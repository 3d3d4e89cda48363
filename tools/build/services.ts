// The scripts' copy of the apps in libs/foundation/model/src/services.ts, which they cannot import without a build.
// tools/check/services.spec.ts compares the two.

/** The directory in apps/ of each role, in the order in which the services start and are upgraded. */
export const SERVICE_OF = {
  controller: 'controller-quorum',
  broker: 'broker',
  gateway: 'admin-gateway',
  zookeeper: 'zookeeper-shim',
  registry: 'schema-registry',
};

/** The apps that are services. */
export const SERVICES = Object.values(SERVICE_OF);
