import { GatewayProcess } from '@milena/gateway-process';
import { runServiceProcess } from '@milena/service-process';

runServiceProcess({
  service: 'admin-gateway',
  role: 'gateway',
  create: GatewayProcess,
  argv: process.argv,
  environment: process.env,
});
