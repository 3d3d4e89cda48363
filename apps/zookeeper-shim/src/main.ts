import { runServiceProcess } from '@milena/service-process';
import { ZookeeperProcess } from '@milena/zookeeper-process';

runServiceProcess({
  service: 'zookeeper-shim',
  role: 'zookeeper',
  create: (parts) => new ZookeeperProcess(parts),
  identify: undefined,
  argv: process.argv,
  environment: process.env,
});
