import { GatewayProcess } from '@milena/gateway-process';
import { runServiceProcess } from '@milena/service-process';

runServiceProcess({
  service: 'admin-gateway',
  role: 'gateway',
  create: (parts) => new GatewayProcess(parts),
  identify: undefined,
  argv: process.argv,
  environment: process.env,
});
