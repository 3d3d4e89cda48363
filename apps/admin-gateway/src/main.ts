import { GatewayProcess } from '@milena/gateway-process';
import { runServiceProcess } from '@milena/service-process';

runServiceProcess({
  role: 'gateway',
  create: (parts) => new GatewayProcess(parts),
  identify: undefined,
  argv: process.argv,
  environment: process.env,
});
