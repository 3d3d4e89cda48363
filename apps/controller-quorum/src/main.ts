import { createControllerProcess } from '@milena/controller-process';
import { runServiceProcess } from '@milena/service-process';

runServiceProcess({
  role: 'controller',
  create: createControllerProcess,
  argv: process.argv,
  environment: process.env,
  identify: undefined,
});
