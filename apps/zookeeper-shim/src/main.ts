import { runServiceProcess } from '@milena/service-process';
import { ZookeeperProcess } from '@milena/zookeeper-process';

runServiceProcess({
  service: 'zookeeper-shim',
  role: 'zookeeper',
  create: ZookeeperProcess,
  argv: process.argv,
  environment: process.env,
});
